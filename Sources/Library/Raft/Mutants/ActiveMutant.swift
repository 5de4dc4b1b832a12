/// The mutant that a component runs. Without the trait it is empty, and never plays one.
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
