import Raft
import RaftBase
import RaftCloud
import Testing

/// The error for prices that a file does not have lists those that it has.
@Suite struct PriceWishTests {
  private static let history = SpotPriceHistory(
    [
      ("2026-03-02T10:00:00Z", "c5.large", "eu-west-1a", "Linux/UNIX"),
      ("2026-03-02T11:00:00Z", "c5.large", "eu-west-1b", "Linux/UNIX"),
      ("2026-03-02T12:00:00Z", "m5.large", "eu-west-1a", "Windows"),
    ].map { time, type, zone, product in
      SpotPriceRecord(
        time: CalendarTime(time)!, pool: PricePool(type: InstanceTypeName(type), zone: zone, product: product),
        price: .microUSD(1))
    })

  private func answer(_ selection: PriceSelection, in history: SpotPriceHistory = history) -> String {
    do throws(PriceSelectionError) {
      return "\(try history.pool(for: selection))"
    } catch {
      return "\(error.part): \(error.description(of: "p.json"))"
    }
  }

  @Test("A query finds its pool, or lists the available ones, closest names first")
  func wishes() {
    #expect(answer(PriceSelection(type: "c5.large", zone: "eu-west-1b")) == "c5.large with Linux/UNIX in eu-west-1b")
    #expect(answer(PriceSelection(product: "Windows", region: "eu-west-1")) == "m5.large with Windows in eu-west-1a")
    #expect(
      answer(PriceSelection(type: "m5.lage", region: "eu-west-1"))
        == "type: found no price of m5.lage with Linux/UNIX in eu-west-1, expected one that p.json has: types m5.large, "
        + "c5.large; products Linux/UNIX, Windows; zones eu-west-1a, eu-west-1b; from 2026-03-02T10:00:00Z to "
        + "2026-03-02T12:00:00Z")
    #expect(
      answer(PriceSelection(type: "m5.large"))
        == "product: found no price of m5.large with Linux/UNIX, expected one that p.json has: type m5.large; product "
        + "Windows; zone eu-west-1a; from 2026-03-02T12:00:00Z to 2026-03-02T12:00:00Z")
    #expect(
      answer(PriceSelection(type: "c5.large", region: "us-east-1"))
        == "zone: found no price of c5.large with Linux/UNIX in us-east-1, expected one that p.json has: type c5.large; "
        + "product Linux/UNIX; zones eu-west-1a, eu-west-1b; from 2026-03-02T10:00:00Z to 2026-03-02T11:00:00Z")
    #expect(
      answer(PriceSelection(type: "c5.large", region: "eu-west-1"))
        == "zone: found several prices of c5.large with Linux/UNIX in eu-west-1, expected one that p.json has: type "
        + "c5.large; product Linux/UNIX; zones eu-west-1a, eu-west-1b; from 2026-03-02T10:00:00Z to 2026-03-02T11:00:00Z"
    )
    #expect(
      answer(PriceSelection(), in: SpotPriceHistory([]))
        == "none: found no price in p.json, expected one or more: a provider answers so for a region, type, product or "
        + "time of which it has none")
  }

  @Test("Zones of all providers map to their region")
  func regions() {
    let cases = [
      "us-east-1b": "us-east-1", "us-west-2-lax-1a": "us-west-2-lax-1", "us-central1-a": "us-central1",
      "westeurope": "westeurope", "eastus2": "eastus2",
    ]
    for (zone, region) in cases { #expect(PricePool(type: "t", zone: zone).region == region) }
  }
}
