# etcd, with members that leave and return. With reads=serializable, it serves stale reads.
#   sudo apt-get install etcd-server etcd-client
#   npx ordeal run --system ./etcd.yaml --nodes 5 --faults membership,kill --rate 100 --time 30s
#   npx ordeal run --system ./etcd.yaml --faults partition --rate 100 --set reads=serializable
system:
  name: etcd-members
  options:
    reads: [linearizable, serializable]
  ports: [client, peer]
  lists:
    cluster: { each: "{member.id}=http://{sharedAddress(member, peer)}" }
  command:
    - etcd
    - --name={id}
    - --data-dir={directory}/data
    - --listen-client-urls={url}
    - --advertise-client-urls={url}
    - --listen-peer-urls=http://{host}:{ports.peer}
    - --initial-advertise-peer-urls=http://{sharedAddress(id, peer)}
    - --initial-cluster={lists.cluster}
    - --heartbeat-interval=50
    - --election-timeout=500
    - --pre-vote
    # Otherwise etcd refuses a change until all members have been connected for five seconds.
    - --strict-reconfig-check=false
    - --logger=zap
    - --log-level=warn
  starts:
    first: { arguments: [--initial-cluster-state=new] }
    join: { arguments: [--initial-cluster-state=existing] }
  ready: { http: /version }
  admin:
    add:
      command: [etcdctl, "--endpoints={url}", member, add, "{member.id}", "--peer-urls=http://{sharedAddress(member, peer)}"]
    remove:
      # etcdctl wants the member's id, which is the first column of its list.
      command: [sh, -c, 'etcdctl member remove "$(etcdctl member list | grep ", $NAME," | cut -d, -f1)"']
      environment: { ETCDCTL_ENDPOINTS: "{url}", NAME: "{member.id}" }
  # It also answers "status", with the leader and the members.
  client: { command: [python3, ./client.py] }
  failoverMs: 1000
  syncsWithFsync: true
  unsupportedFaults: { clock: the shift does not reach Go programs }
