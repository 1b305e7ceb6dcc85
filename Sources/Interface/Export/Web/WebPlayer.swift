/// A film that plays in a web page.
///
/// A page can hold any number of players, and needs `script` and `styleSheet` once.
package struct WebPlayer {
  /// JavaScript that starts every player on the page. It can go anywhere in the page.
  package static let script: String = {
    let files = [PackageResources.film_js, PackageResources.screen_js, PackageResources.player_js]
    let source = files.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "\n")
    // The block keeps the players' names out of the page's global scope.
    return "\"use strict\";\n{\n\(source)}\n"
  }()

  /// CSS that affects only players.
  package static let styleSheet = String(decoding: PackageResources.player_css, as: UTF8.self)

  private let film: Film
  private let autoplays: Bool

  /// - Parameter autoplays: Whether to start playing on load, unless the reader prefers reduced motion.
  package init(_ film: Film, autoplays: Bool = false) {
    self.film = film
    self.autoplays = autoplays
  }

  /// An HTML fragment that holds the film's data. The script adds the screen and the controls.
  package var element: String {
    """
    <div class="netsplit-player" role="group" aria-label="\(film.title.escapedForMarkup)" \
    data-theme="\(film.isLight ? "light" : "dark")"\(autoplays ? " data-autoplay" : "")>
    <script type="application/json">\(PlayerData(film).json)</script>
    <noscript>Turn on JavaScript to play this run.</noscript>
    </div>
    """
  }
}
