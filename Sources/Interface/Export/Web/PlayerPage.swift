/// A self-contained web page that plays one film.
package struct PlayerPage {
  /// Forbids every network request.
  private static let contentSecurityPolicy =
    "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; "
    + "base-uri 'none'; form-action 'none'"

  private let film: Film

  package init(_ film: Film) { self.film = film }

  /// The whole document. Its empty icon keeps browsers from requesting `/favicon.ico`.
  package var html: String {
    """
    <!DOCTYPE html>
    <html lang="en" data-theme="\(film.isLight ? "light" : "dark")">
    <head>
    <meta charset="utf-8">
    <meta http-equiv="Content-Security-Policy" content="\(Self.contentSecurityPolicy)">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <meta name="generator" content="netsplit">
    <link rel="icon" href="data:,">
    <title>\(film.title.escapedForMarkup)</title>
    <style>
    \(String(decoding: PackageResources.player_page_css, as: UTF8.self))
    \(WebPlayer.styleSheet)</style>
    </head>
    <body>
    <main>
    <h1>\(film.title.escapedForMarkup)</h1>
    \(WebPlayer(film, autoplays: true).element)
    </main>
    <script>
    \(WebPlayer.script)</script>
    </body>
    </html>

    """
  }
}
