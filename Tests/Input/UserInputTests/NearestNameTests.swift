import Testing

@testable import RaftUserInput

struct NearestNameTests {
  @Test func distancesAreLevenshteins() {
    #expect(NearestName.distance("kitten", "sitting") == 3)
    #expect(NearestName.distance("", "abc") == 3)
    #expect(NearestName.distance("same", "same") == 0)
    #expect(NearestName.distance(String(repeating: "x", count: 65), "x") == nil)
    #expect(NearestName.of("jupiter", among: ["mars", "venus"]) == nil)
    #expect(NearestName.of("b", among: ["a", "c"]) == "a")
  }

  @Test("A hint is given only when a similar name exists")
  func hint() {
    #expect(NearestName.hint(for: "reed", among: ["read", "write"]) == "; did you mean read?")
    #expect(NearestName.hint(for: "delete", among: ["read", "write"]).isEmpty)
  }
}
