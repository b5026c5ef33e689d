packages:
  - packages/*
  - apps/*
  - examples/*

# One pin for each dependency that packages share: write "catalog:" in their package.json.
catalog:
  '@types/node-forge': 1.3.14
  '@types/ws': 8.18.2
  canonicalize: 3.0.0
  commander: 14.0.3
  esbuild: 0.27.7
  fast-check: 4.10.2
  node-forge: 1.4.3
  pino: 10.4.0
  prom-client: 15.1.3
  ws: 8.23.0
  yaml: 2.9.1
  zod: 4.6.7

# Their install scripts only check a binary that npm has already laid down.
ignoredBuiltDependencies:
  - esbuild
