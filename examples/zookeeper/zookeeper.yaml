# ZooKeeper. With reads=local it serves stale reads, and with forceSync=no a power cut loses writes.
#   sudo apt-get install zookeeper python3-kazoo nftables
#   npx ordeal run --system ./zookeeper.yaml --nodes 5 --rate 100
#   npx ordeal run --system ./zookeeper.yaml --faults power --rate 100 --set forceSync=no
system:
  name: zookeeper
  options:
    reads: [quorum, local]
    forceSync: ["yes", "no"]
    classpath: /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
  ports: [client, quorum, election]
  # Servers tell each other the addresses on which they listen, so proxies cannot link them.
  network: namespaces
  lists:
    servers:
      each: "server.{member.number}={addressOf(member, quorum)}:{portOf(member, election)}"
      separator: "\n"
  files:
    data/myid: "{number}"
    zoo.cfg: |
      dataDir={directory}/data
      clientPort={port}
      tickTime=500
      initLimit=20
      syncLimit=4
      maxClientCnxns=0
      preAllocSize=1024
      forceSync={options.forceSync}
      admin.enableServer=false
      {lists.servers}
  command:
    - java
    - -Xmx256m
    - -XX:+UseSerialGC
    - -XX:TieredStopAtLevel=1
    - -Dorg.slf4j.simpleLogger.defaultLogLevel=warn
    - --class-path={options.classpath}
    - org.apache.zookeeper.server.quorum.QuorumPeerMain
    - zoo.cfg
  # It also answers "status", and its "prepare" waits for the first election. Debian installs kazoo for this Python.
  client: { command: [/usr/bin/python3, ./client.py] }
  failoverMs: 3000
  syncsWithFsync: true
