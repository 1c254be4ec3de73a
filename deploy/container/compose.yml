# Three voters and a standby on one machine, for trying things out. See docs/containers.md.
name: understudy

x-machine: &machine
  image: localhost/understudy
  # The image is built locally.
  pull_policy: never
  environment:
    UNDERSTUDY_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    UNDERSTUDY_LISTEN_PEER_URLS: http://0.0.0.0:2380
    # The first three become the voters.
    UNDERSTUDY_JOIN: http://n1:2380,http://n2:2380,http://n3:2380,http://n4:2380
    UNDERSTUDY_BOOTSTRAP_EXPECT: "3"
    # A redirect would name a host that only the containers know.
    UNDERSTUDY_STANDBY_MODE: forward
    UNDERSTUDY_AUTO_COMPACTION_RETENTION: 1h
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m
  restart: unless-stopped
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, ctl, endpoint, health]
    interval: 10s
    start_period: 30s

services:
  n1:
    <<: *machine
    command: [--name=n1, "--initial-advertise-peer-urls=http://n1:2380"]
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["n1:/var/lib/understudy"]
  n2:
    <<: *machine
    command: [--name=n2, "--initial-advertise-peer-urls=http://n2:2380"]
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["n2:/var/lib/understudy"]
  n3:
    <<: *machine
    command: [--name=n3, "--initial-advertise-peer-urls=http://n3:2380"]
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["n3:/var/lib/understudy"]
  n4:
    <<: *machine
    command: [--name=n4, "--initial-advertise-peer-urls=http://n4:2380"]
    ports: ["127.0.0.1:42379:2379"]
    volumes: ["n4:/var/lib/understudy"]

volumes: { n1: {}, n2: {}, n3: {}, n4: {} }
