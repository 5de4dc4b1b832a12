import Testing

@testable import RaftKeyValue
@testable import RaftRESP

/// How a connection ends when its peer is not a Redis client, or stops sending.
@Suite("The end of a connection")
struct ConnectionEndTests {
  @Test(
    "An HTTP request closes the connection before any command runs",
    arguments: [
      "POST / HTTP/1.1\r\nHost: x\r\n\r\nSET a 1\r\n", "GET / HTTP/1.1\r\nHost: x\r\n\r\nSET a 1\r\n",
      "PUT / HTTP/1.1\r\nhost: x\r\n\r\nSET a 1\r\n", "MULTI\r\nPOST / HTTP/1.1\r\n\r\nSET a 1\r\nEXEC\r\n",
    ])
  func webPages(request: String) {
    var served = Served()
    let replies = served.replies(to: bytes(request))
    #expect(!replies.contains("+QUEUED") && served.index == 0)
    #expect(served.connection.isFinished)
  }

  @Test("Requests sent before a half-close get their replies, and then the connection ends")
  func halfClosed() {
    var connection = RESPConnection(id: 1)
    connection.feed(bytes("INCR h\r\nGET h\r\nINC"))
    connection.endInput()
    #expect(!connection.isFinished)
    connection.complete(connection.requests[0].ticket, .done(.incremented(1)))
    #expect(!connection.isFinished && connection.drain() == ":1\r\n")
    connection.complete(connection.requests[1].ticket, .done(.value([0x31])))
    #expect(connection.isFinished && connection.drain() == "$1\r\n1\r\n")
  }

  @Test("Input after a WATCH is not read until it completes, and a failed WATCH aborts EXEC")
  func watching() {
    var served = Served()
    let rest = request("MULTI") + request("INCR", "a") + request("EXEC")
    let all = request("WATCH", "a") + rest
    #expect(all.withUnsafeBytes { served.connection.receive($0) } == all.count - rest.count)
    served.connection.complete(served.connection.requests[0].ticket, .busy)
    served.connection.requests.removeAll()
    #expect(served.connection.drain().hasPrefix("-TRYAGAIN"))
    #expect(served.replies(to: rest) == "+OK\r\n+QUEUED\r\n*-1\r\n")
  }

  @Test("While keys are watched, reads are as fresh as what EXEC compares")
  func freshReads() {
    var connection = RESPConnection(id: 7, settings: ConnectionSettings())
    func wanted(_ connection: inout RESPConnection) -> ReadConsistency? {
      connection.feed(request("GET", "a"))
      guard let asked = connection.requests.last, case .execute(_, let consistency) = asked.action else { return nil }
      connection.requests.removeAll()
      connection.complete(asked.ticket, .done(.value(nil)))
      return consistency
    }
    connection.feed(request("CONSISTENCY", "local"))
    #expect(wanted(&connection) == .local)
    connection.feed(request("WATCH", "a"))
    let watch = connection.requests.removeLast()
    var tokens = Reply()
    tokens.array(1)
    tokens.integer(5)
    connection.complete(watch.ticket, .done(.reply(tokens)))
    #expect(wanted(&connection) == .linearizable)
    connection.feed(request("UNWATCH"))
    #expect(wanted(&connection) == .local)
  }

  @Test("A transaction's commands share the limits of one request")
  func bounds() {
    var settings = ConnectionSettings()
    settings.limits = RequestLimits(requestBytes: 200)
    var served = Served(settings)
    let value = String(repeating: "x", count: 60)
    let replies = served.replies(to: request("MULTI") + request("SET", "a", value) + request("SET", "b", value))
    #expect(
      replies.contains("+QUEUED\r\n-ERR the transaction is too large: "))
    #expect(served.replies(to: request("EXEC")).hasPrefix("-EXECABORT"))
    #expect(served.store.keyCount == 0)
  }

  @Test("Locally generated replies and watched keys count towards a transaction's limits")
  func hiddenBounds() {
    var settings = ConnectionSettings()
    settings.limits = RequestLimits(requestBytes: 30_000)
    var served = Served(settings)
    let docs = request("COMMAND", "DOCS")
    let replies = served.replies(
      to: request("MULTI") + request("SET", "a", "1") + docs + docs + docs + docs + request("EXEC"))
    #expect(replies.contains("+QUEUED\r\n-ERR the transaction is too large: ") && served.store.keyCount == 0)

    let keys = ["a", "b", "c"].map { String(repeating: $0, count: 12_000) }
    let watches = keys.map { served.replies(to: request("WATCH", $0)) }
    #expect(watches[0] == "+OK\r\n" && watches[1] == "+OK\r\n" && watches[2].hasPrefix("-ERR the transaction is too"))
    // Watching a key again does not count towards the limit.
    #expect(served.replies(to: request("WATCH", keys[0])) == "+OK\r\n")
    #expect(served.replies(to: request("MULTI") + request("INCR", "n") + request("EXEC")).hasSuffix("*-1\r\n"))
    #expect(served.replies(to: request("MULTI") + request("INCR", "n") + request("EXEC")).hasSuffix("*1\r\n:1\r\n"))
  }
}
