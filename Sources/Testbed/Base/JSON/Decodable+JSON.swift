import Foundation

/// Why a JSON file does not have the members of its type.
package struct JSONProblem: Error, Hashable, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }

  package init(_ problem: String, at path: [any CodingKey]) {
    let steps = path.map { $0.intValue.map(String.init) ?? $0.stringValue }.joined(separator: ".")
    let member = steps.replacing(/[A-Z]/) { "_\($0.0.lowercased())" }
    description = member.isEmpty ? problem : "\(member): \(problem)"
  }
}

extension Decodable {
  /// Reads a file that eraft wrote. Its keys are the names of the properties, in snake case.
  package init(json: Data) throws(JSONProblem) {
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    do {
      self = try decoder.decode(Self.self, from: json)
    } catch DecodingError.keyNotFound(let key, let context) {
      throw JSONProblem("found nothing, expected a value", at: context.codingPath + [key])
    } catch DecodingError.typeMismatch(_, let context), DecodingError.valueNotFound(_, let context),
      DecodingError.dataCorrupted(let context)
    {
      // Foundation does not say where a syntax error is.
      var reader = JSONReader(strict: ArraySlice(json))
      do { try reader.skip() } catch { throw JSONProblem(error.description) }
      throw JSONProblem(context.debugDescription, at: context.codingPath)
    } catch {
      throw error as? JSONProblem ?? JSONProblem("\(error)")
    }
  }
}

/// A number from zero on with at most this many decimals, read exactly.
package struct FixedPoint<let decimals: Int>: Decodable {
  /// In units of the last decimal.
  package let units: Int64

  package init(from decoder: any Decoder) throws {
    let number = try decoder.singleValueContainer().decode(Decimal.self)
    guard let units = Int64((number * pow(10, decimals)).description), units >= 0 else {
      throw JSONProblem("found \(number), expected a number from 0 with \(decimals) decimals", at: decoder.codingPath)
    }
    self.units = units
  }
}

extension FixedPoint<0> {
  package var count: Int { Int(units) }
}
