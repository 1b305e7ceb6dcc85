/// Caddy's configuration, which logs a student in and leads them to their own ttyd and downloads.
struct Caddyfile {
  /// ttyd's page passes this on to xterm.js, and we also take it as a request for plain mode.
  static let screenReaderQuery = "screenReaderMode=true"
  /// Other escapes are refused, because ttyd takes a %0A for the end of the line.
  private static let linkPattern = "open=([A-Za-z0-9._@/-]|%2[Ff]|%40){0,200}"
  private static let queryPattern =
    "^(\(linkPattern)(&\(screenReaderQuery))?|\(screenReaderQuery)(&\(linkPattern))?)?$"
  private static let refusal =
    "This link has something that netsplit doesn't accept. Delete the question mark and everything after it "
    + "to open the menu, or check the link with your teacher."
  /// ttyd's script and styles are inline, and vary with its version. The page can't load anything else.
  private static let policy =
    "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; "
    + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

  /// Nil to serve only this machine.
  let domain: String?
  let port: Int
  let accounts: [Account]
  /// What `caddy version` prints.
  let version: String

  /// Caddy 2.8 renamed this, and warns about the old name. Debian 12 and Ubuntu 24.04 have 2.6.
  private var loginDirective: String {
    // There may be warnings too, with timestamps.
    let numbers =
      version.firstMatch(of: #/(?m)^v?(\d+)\.(\d+)\./#).map { [$0.1, $0.2].compactMap { Int($0) } } ?? []
    return numbers.lexicographicallyPrecedes([2, 8]) ? "basicauth" : "basic_auth"
  }

  var text: String {
    """
    # netsplit host rewrites this file every time it starts.
    {
      admin off
      skip_install_trust
      # Anyone could flood a log of requests, and it could hold a password that was typed in the wrong box.
      log {
        exclude http.log http.handlers http.stdlib
      }
    }
    \(domain ?? "http://:\(port)") {
      \(domain == nil ? "bind 127.0.0.1" : "")
      \(loginDirective) {
        \(accounts.map { "\($0.student) \($0.passwordHash)" }.joined(separator: "\n    "))
      }
      header X-Frame-Options DENY
      header Cache-Control no-store
      redir /files /files/
      handle_path /files/* {
        root * students/{http.auth.user.id}
        # An exported page mustn't be able to open a terminal.
        header Content-Security-Policy "sandbox allow-scripts allow-downloads"
        file_server browse {
          index .no-index
        }
      }
    \(terminalRoute)
    }

    """
  }

  private var terminalRoute: String {
    """
      handle {
        header Content-Security-Policy "\(Self.policy)"
        map {http.request.uri.query.screenReaderMode} {mode} {
          true \(SeatCommand.plainPrefix)
          default ""
        }
        route {
          # ttyd's page takes the terminal's options from its address, and some of them end up in CSS.
          @unknownQuery not vars_regexp {http.request.uri.query} \(Self.queryPattern)
          respond @unknownQuery "\(Self.refusal)" 400
          # ttyd checks this too, but it refuses by hanging up, which we would retry.
          @otherSite {
            header Upgrade *
            not expression `{http.request.header.Origin}.endsWith("//" + {http.request.hostport})`
          }
          respond @otherSite 403
          handle {
            # Replace the whole query, so that the browser adds only one link to the seat's arguments.
            # Replace the path too, because ttyd takes a %0A in it for the end of the line.
            rewrite /token /token?
            rewrite /ws /ws?arg={mode}{http.request.uri.query.open}
            rewrite / /?
            rewrite * /not-found?
            reverse_proxy unix/\(StudentTerminal.socket(of: "{http.auth.user.id}")) {
              # Wait for a ttyd that's being restarted.
              lb_try_duration 10s
              # A body or an HTTP/2 tunnel could smuggle in a request that we haven't rewritten.
              method GET
              header_up Upgrade .+ websocket
              header_up -Authorization
              transport http {
                keepalive off
              }
            }
          }
        }
      }
    """
  }
}
