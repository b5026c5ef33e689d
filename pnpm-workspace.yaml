packages:
  - packages/*
  - packages/integrations/*
  - packages/shared/*
  - packages/test-tools/*
  - packages/vendor-side/*
  - apps/*
  - clients/*
  - examples/*
  - labs/*
  - tooling

# The root is the package that npm installs from git, and npm would install its devDependencies first. So the
# tools belong to tooling/package.json, and those that all directories use are linked into the root.
publicHoistPattern:
  - '@biomejs/biome'
  - '@changesets/cli'
  - '@lic/*'
  - '@types/node'
  - '@vitest/coverage-v8'
  - 'dependency-cruiser'
  - 'esbuild'
  - 'knip'
  - 'oxlint'
  - 'oxlint-tsgolint'
  - 'pnpm'
  - 'postject'
  - 'tsup'
  - 'turbo'
  - 'typescript'
  - 'typescript-native'
  - 'vitest'
# A change of that list reinstalls everything, even if no terminal can confirm it.
confirmModulesPurge: false

# `pnpm -r test` runs one package at a time, as `pnpm test:packages` does.
workspaceConcurrency: 1

# One pin for each dependency that packages share: write "catalog:" in their package.json.
catalog:
  '@commander-js/extra-typings': 14.0.0
  '@types/node-forge': 1.3.14
  '@types/ws': 8.18.2
  canonicalize: 3.0.0
  commander: 14.0.3
  esbuild: 0.27.7
  fast-check: 4.10.2
  hono: 4.13.28
  node-forge: 1.4.3
  pino: 10.4.0
  playwright-core: 1.64.1
  postgres: 4.4.0
  ws: 8.23.0
  yaml: 2.9.1
  zod: 4.6.7

# Their install scripts only check a binary that npm has already installed.
ignoredBuiltDependencies:
  - esbuild
