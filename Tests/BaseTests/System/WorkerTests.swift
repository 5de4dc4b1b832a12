import RaftBase
import Testing

@Suite("A worker beside its owner") struct WorkerTests {
  private struct Refused: Error, Equatable { var item: Int }

  @Test(arguments: [1, 7, 10_000])
  func itemsKeepTheirOrderWhateverThePortion(portion: Int) {
    let worker = Worker<[Int], Int, Never>([], portion: portion) { $0.append($1) }
    for item in 0..<100 { worker.add(item, size: 1) }
    #expect(worker.settled() == Array(0..<100))
    for item in 100..<200 { worker.add(item, size: 1) }
    #expect(worker.settled() == Array(0..<200))
  }

  @Test func theFirstFailureComesWithTheNextPortionAndStays() throws {
    let worker = Worker<Void, Int, Refused>((), portion: 2) { (_, item) throws(Refused) in throw Refused(item: item) }
    for item in 1...3 { try worker.add(item, size: 1) }
    #expect(throws: Refused(item: 1)) { try worker.add(4, size: 1) }
    #expect(throws: Refused(item: 1)) { try worker.settled() }
  }

  @Test func aFailureInTheLastPortionIsNotLost() throws {
    let worker = Worker<Void, Int, Refused>((), portion: 2) { (_, item) throws(Refused) in throw Refused(item: item) }
    try worker.add(1, size: 1)
    #expect(throws: Refused(item: 1)) { try worker.settled() }
  }
}
