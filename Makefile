# Common tasks for eraft. `make help` lists the targets.

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# The seed of `make run`, and more options for `eraft run`, such as ARGS="--set duration=90s".
SEED ?= 1
ARGS ?=
# The run directory that `make plots` plots, the formats it writes, and more options for it.
RUN ?= runs/quickstart-simulated-$(SEED)
LOCAL_RUN ?= runs/quickstart-local-$(SEED)
NETNS_RUN ?= runs/netns-elastic-netns-$(SEED)
FORMATS ?= png,svg
PLOT_ARGS ?=

# The experiments that `make reproduce` runs; when empty, all but the slow ones.
IDS ?=

# The commit that `make bench` compares with; none when empty.
AGAINST ?=

# Tests that run real processes, or packets between network namespaces, in real time.
REAL_TIME_TESTS := ^(RuntimeTests|RaftServiceTests|eraftTests\.(Watch|LocalWorld|NamespaceWorld|RemoteWorld|RecoveryCommand)Tests|NetnsTests\.(DatagramTrial|NamespaceNetwork|Recording|RunningSwitch)Tests)[./]

# Where `make install` puts eraft: under DESTDIR followed by PREFIX.
PREFIX ?= /usr/local
DESTDIR ?=

# The test target of `make dev`, and a regular expression that selects among its tests.
T :=
FILTER :=

# The package traits, such as TRAITS=default,RocksDB, and whether warnings are errors. Changing either rebuilds every module,
# so .build keeps its last values. Packages and `make dev` have their own builds, with only the traits that were asked for.
GIVEN_TRAITS := $(or $(TRAITS),default)
-include .build/settings
TRAITS ?= $(or $(LAST_TRAITS),default)
export ERAFT_STRICT ?= $(or $(LAST_STRICT),0)

# One build serves program, benchmarks and tests: hence -enable-testing, for `@testable import`.
# Use more jobs than CPU cores: otherwise NIO's modules, which build serially, are left to the end while a core is idle.
SWIFT_JOBS := $(shell echo $$(($$(nproc) + 2)))
# Backtraces and profiles need only line tables, which compile and link faster than full debug information.
SWIFT_FLAGS := -c release --traits $(TRAITS) -Xswiftc -enable-testing -debug-info-format none -Xswiftc -gline-tables-only --jobs $(SWIFT_JOBS)
# The option keeps `swift test` from adding that flag a second time, which would rebuild everything.
SWIFT_TEST := swift test $(SWIFT_FLAGS) --disable-testable-imports

# Packages have no mutants, so they need a build of their own. Mutants is the only default trait.
PACKAGE_BUILD := .build-package
PACKAGE_ERAFT := $(PACKAGE_BUILD)/release/eraft
comma := ,
PACKAGE_TRAITS := $(subst $() ,$(comma),$(filter-out default Mutants,$(subst $(comma), ,$(GIVEN_TRAITS))))
PACKAGE_FLAGS := -c release $(if $(PACKAGE_TRAITS),--traits $(PACKAGE_TRAITS),--disable-default-traits) \
  --scratch-path $(PACKAGE_BUILD) --jobs $(SWIFT_JOBS)

# More options for `swift test`, such as SWIFT_TEST_ARGS="--filter RaftTests".
SWIFT_TEST_ARGS ?=
# Options for pytest, which runs on all CPU cores.
PYTEST_ARGS ?= -q --numprocesses auto

ERAFT := .build/release/eraft
# ERAFT if it was given on the command line; otherwise empty.
GIVEN_ERAFT := $(if $(filter command,$(origin ERAFT)),$(ERAFT))
# The user may set PYTHON: scripts/setup/python.sh creates the environment from that interpreter.
VENV_PYTHON := .venv/bin/python
SWIFT_SOURCES := Sources Tests Package.swift examples/Sources examples/Package.swift
PACKAGING_CODE := $(wildcard packaging/*.py)
# The other scripts are pytest modules.
TYPED_SCRIPTS := $(wildcard scripts/dev/*.py scripts/lib/*.py scripts/manual/*.py scripts/setup/*.py) \
  $(addprefix scripts/measurements/,compare_benchmarks.py plot_spot_voters.py plot_stopped_voters.py validate_cpu.py validate_links.py)
EXPERIMENT_CODE := experiments/policies experiments/suite-3
JAVASCRIPT := $(wildcard analysis/eraft_analysis/*/assets/*.js)
END_TO_END := Tests/EndToEnd
# Every bash or sh script. Links are not followed.
SHELL_SOURCES := $(shell grep -rIlE '^\#!.*sh$$' scripts packaging .ci 2>/dev/null)

say = @printf '\n== %s\n' "$(1)"

.PHONY: help dev settings ready run netns etcd plots reproduce policies check clients build build-tests build-package test test-swift test-python test-clusters bench fuzz mutants model sanitize lint manual snippets docs clean system python install uninstall package wheel

help: ## List the targets.
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-13s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST))

run: ready ## Run experiments/quickstart.yaml (SEED=1) simulated and with real processes, and plot both.
	$(call say,Simulating experiments/quickstart.yaml with seed $(SEED))
	@$(ERAFT) run experiments/quickstart.yaml --seed $(SEED) --out $(RUN) $(ARGS)
	$(call say,Running it with real processes on this machine)
	@$(ERAFT) run experiments/quickstart.yaml --world local --seed $(SEED) --out $(LOCAL_RUN) $(ARGS)
	$(call say,Plotting both runs)
	@for run in $(RUN) $(LOCAL_RUN); do $(MAKE) plots RUN=$$run >/dev/null; done
	$(call say,Comparing the two runs)
	@$(VENV_PYTHON) -m eraft_analysis compare $(RUN) $(LOCAL_RUN) --formats $(FORMATS) | sed '\|/figures/|d'
	$(call say,Writing the report)
	@report=$$($(ERAFT) report $(RUN) $(LOCAL_RUN)); printf '%s\n' '' \
	  "Open $$report in a browser: it shows both runs." \
	  'The figures are in $(RUN)/figures and $(LOCAL_RUN)/figures; start with the overview.' \
	  'Next: `$(ERAFT) init` starts your own study, and `make netns` captures and verifies every packet.'

netns: ready ## Run experiments/netns/elastic.yaml in network namespaces, verify its links, and plot it.
	$(call say,Running experiments/netns/elastic.yaml behind the switch)
	@code=0; $(ERAFT) run experiments/netns/elastic.yaml --seed $(SEED) --out $(NETNS_RUN) $(ARGS) || code=$$?; \
	  if ((code > 1)); then exit $$code; fi; \
	  printf '\n== %s\n' 'Decoding its messages from the packet capture'; \
	  $(ERAFT) capture messages $(NETNS_RUN); \
	  $(MAKE) plots RUN=$(NETNS_RUN); \
	  if ((code == 1)); then echo 'The run failed a check, or its links did not behave as configured; see the plots.' >&2; fi; \
	  exit $$code

etcd: ready ## Compare the simulator's predictions with etcd behind the switch (needs root; ARGS="--only latency").
	$(call say,Validating the simulator against etcd)
	@mkdir -p runs
	@scripts/validate-etcd --json runs/validate-etcd.json $(ARGS)

plots: python ## Plot a run: make plots RUN=runs/quickstart-simulated-1
	$(call say,Plotting $(RUN))
	@$(VENV_PYTHON) -m eraft_analysis plot $(RUN) --formats $(FORMATS) $(PLOT_ARGS)

reproduce: ready ## Rerun the paper's experiments and compare with its claims (IDS="E15 E17" for a subset).
	@PYTHON= scripts/reproduce.sh $(IDS)

policies: ready ## Score the built-in policies on the benchmark suite (ARGS="--quick --policy COMMAND").
	$(call say,Evaluating policies on the benchmark suite)
	@$(ERAFT) evaluate --out runs/policies $(ARGS)

check: ready ## Run a short spec of every kind, and recompute its metrics from the raw traces.
	$(call say,Checking the traces of short runs)
	@scripts/check-traces

clients: ready ## Test redis-cli, redis-benchmark, redis-py and others against real nodes, and compare with Redis.
	@scripts/setup/system.sh clients
	@scripts/setup/python.sh clients
	$(call say,Testing Redis clients)
	@scripts/check-clients $(ARGS)

ready: # Build, and set up the Python environment in parallel.
	@$(MAKE) --jobs 2 build python

dev: ## Build .build-dev/release/eraft incrementally, or run one target's tests: make dev T=RaftTests FILTER=LeaseTests
	@[[ -d .build-dev/release ]] || scripts/setup/system.sh
	@scripts/dev/build.sh '$(GIVEN_TRAITS)' '$(T)' '$(subst ','\'',$(value FILTER))'

build: settings ## Build the release binary, .build/release/eraft
	$(call say,Building $(ERAFT) with TRAITS=$(TRAITS))
	@swift build $(SWIFT_FLAGS) --product eraft

build-tests: settings # Build the binary and the Swift tests together.
	$(call say,Building $(ERAFT) and the tests with TRAITS=$(TRAITS))
	@swift build $(SWIFT_FLAGS) --build-tests

build-package: system ## Build the binary without mutants that packages contain, .build-package/release/eraft
	$(call say,Building $(PACKAGE_ERAFT))
	@swift build $(PACKAGE_FLAGS) --product eraft
	@touch $(PACKAGE_BUILD)/built

# An existing build is installed as it is, so that root needs no Swift: that of build-package, unless `make build` linked a newer one.
install: $(if $(GIVEN_ERAFT)$(wildcard $(ERAFT) $(PACKAGE_BUILD)/built),,build-package) $(if $(PYTHON),python,$(if $(wildcard $(VENV_PYTHON)),,python)) ## Install eraft under PREFIX=/usr/local, with its manual, the experiments and the analysis.
	@scripts/setup/system.sh package
	$(call say,Installing under $(DESTDIR)$(PREFIX))
	@program='$(GIVEN_ERAFT)'; if [[ '$(ERAFT)' -nt $(PACKAGE_BUILD)/built ]]; then program='$(ERAFT)'; fi; \
	  PREFIX='$(PREFIX)' DESTDIR='$(DESTDIR)' ERAFT="$$program" PYTHON='$(VENV_PYTHON)' packaging/install.sh

uninstall: ## Remove the files that `make install` installed under the same PREFIX.
	@PREFIX='$(PREFIX)' DESTDIR='$(DESTDIR)' packaging/install.sh --remove

package: $(if $(GIVEN_ERAFT),,build-package) $(if $(PYTHON),python,$(if $(wildcard $(VENV_PYTHON)),,python)) ## Build a Debian package and a tarball in dist/, without mutants (ERAFT=... packages that binary).
	@scripts/setup/system.sh package
	$(call say,Packaging $(or $(GIVEN_ERAFT),$(PACKAGE_ERAFT)))
	@ERAFT='$(GIVEN_ERAFT)' PYTHON='$(VENV_PYTHON)' packaging/package.sh

wheel: $(if $(GIVEN_ERAFT),,build-package) ## Build a wheel with the binary and the Python packages in dist/, without mutants (ERAFT=... packages that binary).
	@scripts/setup/system.sh python
	@scripts/setup/python.sh wheel
	$(call say,Building a wheel of $(or $(GIVEN_ERAFT),$(PACKAGE_ERAFT)))
	@ERAFT='$(GIVEN_ERAFT)' packaging/wheel.sh

# The tests with sshd and Slurm mostly wait, so they run alongside those of the analysis, which have a lower priority.
test: test-swift ## Run all tests, Swift and Python (ERAFT_FULL=1 for the long form of their campaigns).
	@$(MAKE) --jobs 2 --assume-old=build test-python test-clusters

test-swift: settings python ## Run only the Swift tests (SWIFT_TEST_ARGS="--filter ...").
	$(call say,Testing the Swift modules)
	@if [[ -n '$(findstring --filter,$(SWIFT_TEST_ARGS))' ]]; then $(SWIFT_TEST) $(SWIFT_TEST_ARGS); else \
	  $(SWIFT_TEST) $(SWIFT_TEST_ARGS) --skip '$(REAL_TIME_TESTS)'; \
	  printf '\n== %s\n' 'Running the real-time tests, which need idle CPUs'; \
	  $(SWIFT_TEST) $(SWIFT_TEST_ARGS) --skip-build --filter '$(REAL_TIME_TESTS)'; fi

test-python: python ## Run only the Python tests.
	$(call say,Testing the analysis)
	@cd analysis && nice ../$(VENV_PYTHON) -m pytest $(PYTEST_ARGS)
	$(call say,Testing the harness of the end-to-end tests)
	@$(VENV_PYTHON) -m pytest -q $(END_TO_END)/test_harness.py $(END_TO_END)/test_etcd_scenarios.py

test-clusters: build python ## Test the remote world, providers and sweeps against a private sshd and Slurm, and adapters against etcd (needs root).
	$(call say,Testing with sshd, Slurm and etcd)
	@if ((EUID == 0)) && command -v apt-get >/dev/null; then \
	  scripts/setup/cluster-tools.sh; $(VENV_PYTHON) -m pytest -q \
	    $(END_TO_END)/{test_remote.py,test_providers.py,test_ec2_api.py,test_leak_audit.py,test_slurm.py,test_adapters.py}; \
	else echo 'skipped: needs root and apt'; fi

bench: settings ## Benchmark the core, the simulator and the checker into runs/bench.json (AGAINST=COMMIT also compares with it, etcd and Redis).
	$(call say,Benchmarking on this machine)
	@mkdir -p runs
ifeq ($(AGAINST),)
	@swift run $(SWIFT_FLAGS) eraft-bench $(ARGS)
else
	@swift build $(SWIFT_FLAGS)
	@python3 scripts/measurements/compare_benchmarks.py '$(AGAINST)' $(ARGS)
	$(call say,Comparing the core with etcd-io/raft)
	@python3 scripts/measurements/compare_benchmarks.py etcd
	$(call say,Comparing real groups with etcd and Redis)
	@scripts/compare-etcd --json runs/compare-etcd.json --seconds 2
endif

fuzz: build ## Fuzz simulated groups with random faults for two minutes (ARGS="--for 10min --profile membership").
	$(call say,Fuzzing)
	@$(ERAFT) fuzz --for 2min $(ARGS)

mutants: build ## Verify that the checkers catch every mutant (ARGS="--starts 5").
	$(call say,Running the mutants)
	@$(ERAFT) fuzz --mutants $(ARGS)

sanitize: system ## Run the Swift tests under AddressSanitizer and ThreadSanitizer.
	@scripts/sanitize.sh $(SWIFT_TEST_ARGS)

model: ## Check the Promela models with spin, and record their checksums for CI.
	@scripts/setup/system.sh model
	$(call say,Checking the models)
	@scripts/check-model.sh
	$(call say,Checking that mutants of the models are caught)
	@scripts/check-model.sh --mutants
	@scripts/check-model.sh --checksums >Tests/Library/Models/verified.sha256

lint: python ## Check the format and the style of all sources.
	$(call say,Checking Swift)
	@swift format lint --strict -r $(SWIFT_SOURCES)
	$(call say,Checking Python)
	@$(VENV_PYTHON) -m ruff check analysis
	@$(VENV_PYTHON) -m ruff format --check analysis
	@$(VENV_PYTHON) -m ruff check --config analysis/pyproject.toml $(PACKAGING_CODE)
	@$(VENV_PYTHON) -m ruff format --check --config analysis/pyproject.toml $(PACKAGING_CODE)
	@MYPYPATH=analysis $(VENV_PYTHON) -m mypy --strict --follow-imports=silent $(PACKAGING_CODE) $(TYPED_SCRIPTS)
	@cd analysis && ../$(VENV_PYTHON) -m mypy
	@cd analysis && ../$(VENV_PYTHON) -m ruff check --config pyproject.toml ../Tests/KeyValueService/RedisClients
	@cd analysis && ../$(VENV_PYTHON) -m ruff format --check --config pyproject.toml ../Tests/KeyValueService/RedisClients
	@cd analysis && ../$(VENV_PYTHON) -m mypy --ignore-missing-imports ../Tests/KeyValueService/RedisClients
	@cd analysis && ../$(VENV_PYTHON) -m ruff check --config pyproject.toml $(addprefix ../,$(EXPERIMENT_CODE))
	@cd analysis && ../$(VENV_PYTHON) -m ruff format --check --config pyproject.toml $(addprefix ../,$(EXPERIMENT_CODE))
	@cd analysis && for folder in $(EXPERIMENT_CODE); do ../$(VENV_PYTHON) -m mypy ../$$folder; done
	@$(VENV_PYTHON) -m ruff check $(END_TO_END) scripts/*/
	@$(VENV_PYTHON) -m ruff format --check $(END_TO_END) scripts/*/
	@cd $(END_TO_END) && ../../$(VENV_PYTHON) -m mypy --strict launch.py harness ../../scripts/measurements/validate_etcd.py
	$(call say,Checking JavaScript)
	@scripts/setup/python.sh lint
	@DENO_NO_UPDATE_CHECK=1 DENO_DIR=.build/lint/cache .build/lint/bin/python -m deno lint --no-config --rules-include=no-undef $(JAVASCRIPT)
	$(call say,Checking the links between pages)
	@$(VENV_PYTHON) scripts/manual/check_links.py $$(git ls-files '*.md')
	$(call say,Checking shell scripts)
	@for file in $(SHELL_SOURCES); do bash -n "$$file"; done
	@if command -v shellcheck >/dev/null; then shellcheck $(SHELL_SOURCES); else echo "no shellcheck here: syntax only"; fi

manual: ## Write the manual as a searchable static site to dist/manual/ (needs no Swift).
	@scripts/setup/system.sh python
	@scripts/setup/python.sh manual
	$(call say,Writing dist/manual/)
	@.build/manual/bin/python scripts/manual/build_manual.py
	@echo 'To read it, open dist/manual/index.html'

# Only docs/tutorials/library/state-machine.md runs an example, so other pages can be checked without that build.
snippets: ready ## Run the manual's commands and check the output that it shows (ARGS=--rewrite updates output and figures).
	@scripts/setup/system.sh clients
	@scripts/setup/system.sh browser
	@[[ -n $${PROGRAMS:-} || ( '$(ARGS)' == *.md* && '$(ARGS)' != *state-machine.md* ) ]] || ERAFT_STRICT=0 swift build --package-path examples
	@$(VENV_PYTHON) scripts/manual/check_snippets.py $(ARGS)

docs: settings manual ## Write the manual to dist/manual/, and the libraries' API reference to dist/api/
	$(call say,Building the libraries)
	@swift build $(SWIFT_FLAGS) --target RaftService
	@swift build $(SWIFT_FLAGS) --target RaftTesting
	$(call say,Writing dist/api/)
	@scripts/manual/api-reference.sh .build/release dist/api
	@echo 'To read it: python3 -m http.server -d dist/api, then http://localhost:8000/documentation/'

clean: ## Remove build products and the Python environment, but keep runs/.
	$(call say,Removing .build, .venv and caches; keeping runs/)
	@rm -rf .build .build-* .venv analysis/.pytest_cache analysis/.ruff_cache .ruff_cache
	@find analysis -name __pycache__ -type d -prune -exec rm -rf {} +

settings: system # Record the settings of .build, for later calls and for .ci/run.
	@[[ '$(TRAITS)' != *RocksDB* ]] || scripts/setup/system.sh rocksdb
	@mkdir -p .build
	@printf 'LAST_TRAITS=%s\nLAST_STRICT=%s\n' '$(TRAITS)' '$(ERAFT_STRICT)' >.build/settings

system: # Set up the required system tools.
	@scripts/setup/system.sh

python: system # Set up the Python environment.
	@scripts/setup/python.sh
