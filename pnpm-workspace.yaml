packages:
  - packages/*
  - apps/*
  - tools/*
  - examples/*

# One version of each shared dependency. The pins run on Node 20.19; the newest majors of tsup, vitest, commander
# and changesets want Node 22, and tools that parse TypeScript need the API of version 5.
catalog:
  '@types/ws': 8.18.2
  commander: 14.0.3
  fast-check: 4.10.2
  level: 10.0.0
  protobufjs: 8.8.1
  tsx: 4.23.15
  typescript: 5.9.3
  vitest: 4.1.12
  ws: ^8.23.4

engineStrict: true
# The tests of raft-node use the transport and the log that implement its contracts. No build waits for another.
ignoreWorkspaceCycles: true
allowBuilds:
  classic-level: true
  esbuild: true
  protobufjs: false

# Who has this repository as a dependency from git builds it by a pnpm of another version, which is not to fetch ours: version
# 10 reads this line, later ones `devEngines` of package.json.
managePackageManagerVersions: false
