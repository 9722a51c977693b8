# yaml-language-server: $schema=./ordeal.schema.json
system:
  name: my-store
  nodes: 3
  # What --set can change, with the default first. With reads=copy, the toy store is wrong.
  options:
    reads: [primary, copy]
  # Starts one node. It must listen on {port}, keep its files in {directory}, and reach the others only at {peers}.
  command: [node, ../store.mjs, --id, "{id}", --port, "{port}", --peers, "{peers}", --data, "{directory}", --reads, "{options.reads}"]
  ready: { output: listens }
  # One process for all clients. It gets a request on each line of its input, and writes a reply for each.
  client:
    command: [python3, ./client.py]
