import Dispatch
import RaftBase
import Testing

@Suite("A reducer on a background thread") struct BackgroundReducerTests {
  private struct Refused: Error, Equatable { var item: Int }

  private let queue = DispatchQueue(label: "folds")

  @Test func itemsKeepTheirOrderInFoldsThatShareAQueue() {
    let folds = (0..<2).map { _ in BackgroundReducer<[Int], Int, Never>([], on: queue) { $0.append($1) } }
    for item in 0..<100 { folds[item % 2].add(item) }
    #expect(folds[0].settled() == Array(stride(from: 0, to: 100, by: 2)))
    for item in 100..<200 { folds[item % 2].add(item) }
    #expect(folds[1].settled() == Array(stride(from: 1, to: 200, by: 2)))
  }

  @Test func theFirstFailureSurfacesWithinTheBacklogAndIsSticky() {
    let fold = BackgroundReducer<Void, Int, Refused>((), on: queue) { (_, item) throws(Refused) in
      throw Refused(item: item)
    }
    // `add` blocks while the backlog is full, so the caller cannot get further without seeing the failure.
    #expect(throws: Refused(item: 1)) {
      for item in 1...type(of: fold).backlog + 2 { try fold.add(item) }
    }
    #expect(throws: Refused(item: 1)) { try fold.add(100) }
    #expect(throws: Refused(item: 1)) { try fold.settled() }
  }

  @Test func aFailureOfTheLastItemIsNotLost() throws {
    let fold = BackgroundReducer<Void, Int, Refused>((), on: queue) { (_, item) throws(Refused) in
      throw Refused(item: item)
    }
    try fold.add(1)
    #expect(throws: Refused(item: 1)) { try fold.settled() }
  }
}
