import Foundation
public import Raft

/// A state machine with `Codable` commands, queries and results, which is its own snapshot.
///
/// ```swift
/// struct Counter: CodableStateMachine {
///   var total = 0
///
///   mutating func apply(_ amount: Int) -> Int {
///     total += amount
///     return total
///   }
///   func answer(_ name: String) -> Int { total }
/// }
/// ```
///
/// Values are encoded as JSON with sorted keys. The order of a `Set` differs between processes, so equal states would
/// have different encodings: use a sorted array, or a `Dictionary` with string or integer keys. For a state of many
/// megabytes, implement `StateMachine` directly and return the snapshot in parts.
public protocol CodableStateMachine: StateMachine, Codable {
  /// A command that changes the state.
  associatedtype Command: Codable & Sendable
  /// The result of a command.
  associatedtype Reply: Codable & Sendable
  /// A read-only query.
  associatedtype Query: Codable & Sendable
  /// The result of a query.
  associatedtype Answer: Codable & Sendable

  /// Applies a committed command; see `StateMachine.apply(_:)`.
  mutating func apply(_ command: Command) -> Reply
  /// Answers a read-only query.
  func answer(_ query: Query) -> Answer
  /// The keys of a command or a query, for read leases; see `StateMachine.footprint(of:)`.
  static func footprint(of access: StateAccess<Command, Query>) -> [String]?
}

extension CodableStateMachine {
  /// Every query conflicts with every command.
  public static func footprint(of access: StateAccess<Command, Query>) -> [String]? { nil }

  /// The keys of an encoded command or query.
  public static func footprint(of access: StateAccess<[UInt8], [UInt8]>) -> [[UInt8]]? {
    let keys: [String]? =
      switch access {
      case .command(let bytes): try? footprint(of: .command(JSONCoding.decode(Command.self, from: bytes)))
      case .query(let bytes): try? footprint(of: .query(JSONCoding.decode(Query.self, from: bytes)))
      }
    // Strings that Swift considers equal may differ in their bytes.
    return keys?.map { Array($0.precomposedStringWithCanonicalMapping.utf8) }
  }

  /// Applies an encoded command. An invalid one changes nothing and returns an empty result.
  public mutating func apply(_ command: [UInt8]) -> [UInt8] {
    guard let command = try? JSONCoding.decode(Command.self, from: command) else { return [] }
    return JSONCoding.encode(apply(command))
  }

  /// Answers an encoded query. An invalid one returns an empty result.
  public func answer(_ query: [UInt8]) -> [UInt8] {
    guard let query = try? JSONCoding.decode(Query.self, from: query) else { return [] }
    return JSONCoding.encode(answer(query))
  }

  /// The state in one part.
  public func snapshot() -> [[UInt8]] { [JSONCoding.encode(self)] }

  /// Replaces the state with that of a snapshot.
  public mutating func restore(_ part: [UInt8]) throws { self = try JSONCoding.decode(Self.self, from: part) }

  /// Encodes a command for the log.
  public static func encode(_ command: Command) -> [UInt8] { JSONCoding.encode(command) }
  /// Decodes a command's result; nil if the command was invalid.
  public static func decodeReply(_ bytes: [UInt8]) -> Reply? { try? JSONCoding.decode(Reply.self, from: bytes) }
  /// Encodes a query.
  public static func encodeQuery(_ query: Query) -> [UInt8] { JSONCoding.encode(query) }
  /// Decodes a query's result; nil if the query was invalid.
  public static func decodeAnswer(_ bytes: [UInt8]) -> Answer? { try? JSONCoding.decode(Answer.self, from: bytes) }
}

/// Deterministic JSON coding: equal values encode to equal bytes.
private enum JSONCoding {
  static func encode(_ value: some Encodable) -> [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    encoder.nonConformingFloatEncodingStrategy = .convertToString(
      positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
    // Only a user-defined `encode(to:)` can throw here. Such a bug surfaces on first use, and no node may continue
    // without the value.
    do { return Array(try encoder.encode(value)) } catch {
      preconditionFailure("a value of \(type(of: value)) cannot be encoded: \(error)")
    }
  }

  static func decode<Value: Decodable>(_ type: Value.Type, from bytes: [UInt8]) throws -> Value {
    let decoder = JSONDecoder()
    decoder.nonConformingFloatDecodingStrategy = .convertFromString(
      positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
    return try decoder.decode(type, from: Data(bytes))
  }
}
