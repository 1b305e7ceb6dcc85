/// The page that tells a visitor how to get netsplit.
struct InstallGuide {
  static let path = "install.html"

  /// The address of the project's source code, if whoever exported the site gave one.
  let projectURL: String?

  var html: HTML {
    """
    <header class="title">
    <h1>Get netsplit</h1>
    <p class="subtitle">On this site, you watch systems fail. In the terminal, you break them yourself.</p>
    </header>
    <p>netsplit is one program that includes the whole course. You can crash nodes, cut links, rewind a run
    and try something else, and it checks each goal as you play.</p>
    <h2>1. Get the source</h2>
    \(source)
    <h2>2. Build it</h2>
    <p>You need Debian 12 or Ubuntu, Swift 6.3 or later from swift.org, and the ncurses headers:</p>
    \(HTML(command: "sudo apt-get install libncurses-dev"))
    <p>Then run this in the source folder. It builds netsplit, which takes a few minutes the first time, and
    opens the course:</p>
    \(HTML(command: "swift run netsplit"))
    <h2>3. Open a goal</h2>
    <p>Every goal on this site comes with the command that opens it. Put <code>swift run</code> in front,
    unless you've installed a release build, as the README explains. If you were given a folder of lessons,
    add <code>--lessons</code> and that folder's name.</p>
    """
  }

  private var source: HTML {
    guard let projectURL else {
      return """
        <p>Ask whoever sent you here for netsplit's source code. If they have a package for your system,
        install that instead, and skip to step 3.</p>
        """
    }
    return "<p>Download or clone it from <a href=\"\(projectURL)\">\(projectURL)</a>.</p>"
  }
}
