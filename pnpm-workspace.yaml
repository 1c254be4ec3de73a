packages:
  - packages/*
  - apps/*
  - tools/*
  - examples/*

# One version of each shared dependency. Tools that parse TypeScript need the API of version 6, so `typescript` is
# not the compiler: that is `typescript-7` in package.json.
catalog:
  '@types/ws': 8.18.2
  commander: 15.1.0
  fast-check: 5.0.1
  level: 10.0.0
  protobufjs: 8.8.1
  tsx: 4.23.18
  typescript: 6.0.3
  vitest: 5.1.2
  ws: ^8.23.4

engineStrict: true
# bootstrap.mjs installs. An install by `pnpm run` would change node_modules under running tests and builds.
verifyDepsBeforeRun: false
# The tests of raft-node use the transport and the log that implement its contracts. No build waits for another.
ignoreWorkspaceCycles: true
allowBuilds:
  classic-level: true
  esbuild: true
  pnpm: false
  protobufjs: false

# A project that has this repository as a dependency from git builds it with its own pnpm, which must not fetch ours.
# Version 10 reads this line, and later ones `devEngines` of package.json. Version 12 warns that it ignores the line.
managePackageManagerVersions: false
