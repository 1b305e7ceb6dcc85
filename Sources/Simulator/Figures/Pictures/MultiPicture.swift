import Engine

/// A system that can be drawn in more than one way.
///
/// Its pictures and their options are enums. Their raw values are the names that lessons, scenarios and
/// recordings use, so renaming one breaks people's files.
public protocol MultiPicture: Illustrated {
  /// It needs at least one case, or the default `usualPicture(of:)` traps. Use `OnlyPicture` if only the
  /// options vary.
  associatedtype Picture: NamedPicture

  /// A small change to a picture, such as leaving out something that a lesson hasn't introduced yet. Use
  /// `NoOption` if there are none.
  associatedtype PictureOption: CaseIterable, RawRepresentable<String>

  /// Describes the current moment of a run. Like `diagram(of:)`, it's called about ten times a second.
  ///
  /// - Parameter options: In the order in which they were written, without any that aren't a `PictureOption`.
  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [PictureOption]) -> Diagram

  /// Returns what's drawn until someone chooses a picture. The default is the first.
  static func usualPicture(of run: Simulation<Self>) -> Picture

  /// Returns whether a run has the nodes and clients that a picture needs. By default, it does.
  ///
  /// This mustn't depend on settings, since a lesson's pictures are checked before those take effect.
  static func canDraw(_ picture: Picture, of run: Simulation<Self>) -> Bool

  /// Returns whether free play offers a picture that it can draw. By default, it offers them all.
  static func isInMenu(_ picture: Picture, of run: Simulation<Self>) -> Bool

  /// Returns the options that a picture accepts. The default is all of them.
  static func options(of picture: Picture) -> [PictureOption]
}

extension MultiPicture {
  public static func usualPicture(of run: Simulation<Self>) -> Picture { Array(Picture.allCases)[0] }
  public static func canDraw(_ picture: Picture, of run: Simulation<Self>) -> Bool { true }
  public static func isInMenu(_ picture: Picture, of run: Simulation<Self>) -> Bool { true }
  public static func options(of picture: Picture) -> [PictureOption] { Array(PictureOption.allCases) }

  public static func diagram(of run: Simulation<Self>) -> Diagram {
    diagram(of: run, as: usualPicture(of: run), options: [])
  }
}

/// An enum of a system's pictures, in the order of the menu.
public protocol NamedPicture: CaseIterable, RawRepresentable<String> {
  /// What the screen calls it.
  var title: String { get }
}

/// The `Picture` of a system that has only one.
public enum OnlyPicture: String, NamedPicture {
  case overview

  public var title: String { "Overview" }
}

/// The `PictureOption` of a system that has none.
public enum NoOption: CaseIterable, RawRepresentable {
  public init?(rawValue: String) { nil }
  public var rawValue: String { switch self {} }
}

/// A world whose system is `MultiPicture`.
protocol MultiPictureWorld {
  var declaredPictures: PictureList { get }

  /// Returns nil if the system has no such picture.
  func chosenDiagram(_ choice: PictureChoice) -> Diagram?
}

extension Simulation: MultiPictureWorld where S: MultiPicture {
  var declaredPictures: PictureList {
    let entries = S.Picture.allCases.map { picture in
      let canDraw = S.canDraw(picture, of: self)
      return PictureList.Entry(
        name: picture.rawValue, title: picture.title, options: S.options(of: picture).map { $0.rawValue },
        canDraw: canDraw, isInMenu: canDraw && S.isInMenu(picture, of: self))
    }
    return PictureList(entries: entries, usual: PictureChoice(S.usualPicture(of: self).rawValue))
  }

  func chosenDiagram(_ choice: PictureChoice) -> Diagram? {
    guard let picture = S.Picture(rawValue: choice.name) else { return nil }
    return S.diagram(of: self, as: picture, options: choice.options.compactMap(S.PictureOption.init))
  }
}
