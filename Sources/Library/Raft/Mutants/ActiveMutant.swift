/// The mutant that a component runs. Without the `Mutants` trait it is empty, and no mutant is ever active.
package struct ActiveMutant: Sendable {
  #if Mutants
    package var value: Mutant?
  #endif

  package init() {}

  package func plays(_ variant: Mutant) -> Bool {
    #if Mutants
      value?.tag == variant.tag
    #else
      false
    #endif
  }
}
