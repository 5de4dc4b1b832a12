import Foundation
public import Raft

/// A state machine whose commands, questions and answers are values rather than bytes, and whose snapshot is itself.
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
/// Everything travels as JSON with sorted keys. A `Set` within the state is written in an order that differs between
/// processes, so that equal states do not look equal: keep a sorted array, or a `Dictionary` with strings or integers as keys. A
/// state of many megabytes is better a `StateMachine` of its own, which gives its snapshot in parts.
public protocol CodableStateMachine: StateMachine, Codable {
  /// What changes the state.
  associatedtype Command: Codable & Sendable
  /// What whoever submitted a command is to know.
  associatedtype Reply: Codable & Sendable
  /// What can be asked without a change.
  associatedtype Query: Codable & Sendable
  /// What a question is answered with.
  associatedtype Answer: Codable & Sendable

  /// Applies a command that the group committed; see `StateMachine.apply(_:)`.
  mutating func apply(_ command: Command) -> Reply
  /// Answers a question without changing anything.
  func answer(_ query: Query) -> Answer
}

extension CodableStateMachine {
  /// Applies an encoded command. Bytes that are none change nothing, and are answered with no bytes.
  public mutating func apply(_ command: [UInt8]) -> [UInt8] {
    guard let command = try? JSONCoding.decode(Command.self, from: command) else { return [] }
    return JSONCoding.encode(apply(command))
  }

  /// Answers an encoded question. Bytes that are none are answered with no bytes.
  public func answer(_ query: [UInt8]) -> [UInt8] {
    guard let query = try? JSONCoding.decode(Query.self, from: query) else { return [] }
    return JSONCoding.encode(answer(query))
  }

  /// The state in one part.
  public func snapshot() -> [[UInt8]] { [JSONCoding.encode(self)] }

  /// Takes the state of a snapshot over.
  public mutating func restore(_ part: [UInt8]) throws { self = try JSONCoding.decode(Self.self, from: part) }

  /// A command as the group's log has it.
  public static func encode(_ command: Command) -> [UInt8] { JSONCoding.encode(command) }
  /// What became of a command; nil for bytes that say that it was not understood.
  public static func decodeReply(_ bytes: [UInt8]) -> Reply? { try? JSONCoding.decode(Reply.self, from: bytes) }
  /// A question in bytes.
  public static func encodeQuery(_ query: Query) -> [UInt8] { JSONCoding.encode(query) }
  /// The answer to a question; nil for bytes that say that it was not understood.
  public static func decodeAnswer(_ bytes: [UInt8]) -> Answer? { try? JSONCoding.decode(Answer.self, from: bytes) }
}

/// Values as JSON, of which equal ones are equal bytes.
private enum JSONCoding {
  static func encode(_ value: some Encodable) -> [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    encoder.nonConformingFloatEncodingStrategy = .convertToString(
      positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
    // What is left to fail is an `encode(to:)` of the user's own that throws: to be seen at its first use, and no node may go on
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
