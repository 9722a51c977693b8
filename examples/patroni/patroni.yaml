# Patroni: three PostgreSQL servers that choose their leader through etcd. By default, a failover loses writes.
#   sudo apt-get install patroni postgresql etcd-server python3-etcd python3-psycopg2
#   npx ordeal hunt --system ./patroni.yaml --world processes --budget 5m --no-shrink
#   npx ordeal hunt --system ./patroni.yaml --world processes --budget 5m --no-shrink --set synchronous=true
system:
  name: patroni
  options: { synchronous: false }
  roles:
    etcd:
      ports: [client, peer]
      command:
        - etcd
        - --data-dir={directory}/data
        - --listen-client-urls={url}
        - --advertise-client-urls={url}
        - --listen-peer-urls=http://{host}:{ports.peer}
        - --heartbeat-interval=20
        - --election-timeout=200
      ready: { http: /health }
    db:
      count: 3
      after: [etcd]
      clients: true
      ports: [sql, api]
      # PostgreSQL refuses to run as root, and leaves shared memory behind when it is killed. unshare solves both.
      # Where user namespaces are forbidden, drop the first four words and run as an ordinary user.
      command: [unshare, --map-user=1, --map-group=1, --ipc, sh, -c, 'PATH=$(pg_config --bindir):$PATH exec patroni patroni.yml']
      ready: { http: /health, port: api }
      status: { http: /patroni, port: api, leader: '"role": "(master|primary)"', term: '"timeline": (\d+)' }
      files:
        patroni.yml: |
          scope: ordeal
          name: {id}
          # With use_proxies, Patroni keeps to this address, which faults can cut.
          etcd3: { hosts: "{addressOf(etcd)}", use_proxies: true }
          restapi: { listen: "{host}:{ports.api}", connect_address: "{sharedAddress(id, api)}" }
          watchdog: { mode: "off", safety_margin: -1 }
          bootstrap:
            initdb: [no-sync, data-checksums, locale: C, encoding: UTF8, wal-segsize: "1"]
            dcs:
              # Far shorter than in production, so that a trial sees several failovers.
              # Patroni 3.2 and later raise ttl to 20: add 15000 to failoverMs for them.
              ttl: 5
              loop_wait: 1
              retry_timeout: 2
              synchronous_mode: {options.synchronous}
              synchronous_mode_strict: {options.synchronous}
              postgresql: { use_pg_rewind: true }
          postgresql:
            listen: "{host}:{port}"
            connect_address: "{sharedAddress(id, sql)}"
            data_dir: data
            pgpass: pgpass
            authentication:
              superuser: { username: postgres }
              replication: { username: replicator }
            pg_hba: [host all all samenet trust, host replication all samenet trust]
            basebackup: [checkpoint: fast]
            remove_data_directory_on_rewind_failure: true
            parameters:
              fsync: "{syncsMatter(on, off)}"
              unix_socket_directories: ""
              shared_buffers: 16MB
              dynamic_shared_memory_type: sysv
              wal_retrieve_retry_interval: 500ms
  # Debian installs psycopg2 for this Python.
  client: { command: [/usr/bin/python3, ./client.py] }
  failoverMs: 8000
  # Patroni promotes no standby that lags too far, and with synchronous=true only the synchronous one.
  majorityServes: false
  startMs: 90000
  recoveryMs: 60000
  syncsWithFsync: true
