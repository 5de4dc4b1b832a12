import RaftBase
import Testing

@Suite("A fold beside its owner") struct ThreadedFoldTests {
  private struct Refused: Error, Equatable { var item: Int }

  @Test(arguments: [1, 7, 10_000])
  func itemsKeepTheirOrderWhateverThePortion(portion: Int) {
    let fold = ThreadedFold<[Int], Int, Never>([], portion: portion) { $0.append($1) }
    for item in 0..<100 { fold.add(item, size: 1) }
    #expect(fold.settled() == Array(0..<100))
    for item in 100..<200 { fold.add(item, size: 1) }
    #expect(fold.settled() == Array(0..<200))
  }

  @Test func theFirstFailureComesWithTheNextPortionAndStays() throws {
    let fold = ThreadedFold<Void, Int, Refused>((), portion: 2) { (_, item) throws(Refused) in throw Refused(item: item)
    }
    for item in 1...3 { try fold.add(item, size: 1) }
    #expect(throws: Refused(item: 1)) { try fold.add(4, size: 1) }
    #expect(throws: Refused(item: 1)) { try fold.settled() }
  }

  @Test func aFailureInTheLastPortionIsNotLost() throws {
    let fold = ThreadedFold<Void, Int, Refused>((), portion: 2) { (_, item) throws(Refused) in throw Refused(item: item)
    }
    try fold.add(1, size: 1)
    #expect(throws: Refused(item: 1)) { try fold.settled() }
  }
}
