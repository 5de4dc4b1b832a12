import Glibc
import Testing

@testable import RaftNetns

@Suite("A namespace's name identifies its owner")
struct NamespaceNameTests {
  @Test func aNameRoundTrips() {
    let name = NamespaceName(owner: ProcessIdentity(number: 77, start: 1_234), network: 3, place: "wan")
    #expect(name.text == "eraft-77-1234-3-wan")
    #expect(NamespaceName("eraft-77-1234-3-wan") == name)
    #expect(NamespaceName("eraft-77-1234-3-12")?.place == "12")
  }

  @Test(arguments: [
    "", "wan", "eraft", "eraft-1-2-3", "eraft-1-2-3-lan", "eraft-1-2-3-4-5", "eraft-+1-2-3-4", "eraft-01-2-3-4",
    "eraft-0-2-3-4", "eraft--1-2-3-4", "eraft-1-2-3--4", "eraft-1-2-3-4x", "ERAFT-1-2-3-4", "eraft-1-2-3-04",
  ])
  func whatIsNotOursIsNotTakenForIt(name: String) { #expect(NamespaceName(name) == nil) }

  @Test func aProcessIsDistinguishedFromALaterOneWithItsPID() {
    #expect(ProcessIdentity.own.start > 0)
    #expect(ProcessIdentity.own.isAlive)
    #expect(!ProcessIdentity(number: getpid(), start: ProcessIdentity.own.start - 1).isAlive)
    #expect(!ProcessIdentity(number: .max, start: 1).isAlive)
  }

  @Test func addressesDeriveFromTheHostNumber() {
    #expect(NamespaceNetwork.address(ofHost: 1) == "10.77.0.1")
    #expect(NamespaceNetwork.address(ofHost: 300) == "10.77.1.44")
    #expect(NamespaceNetwork.macAddress(ofHost: 10) == "02:4e:00:00:00:0a")
    #expect(NamespaceNetwork.macAddress(ofHost: 65_534) == "02:4e:00:00:ff:fe")
  }
}
