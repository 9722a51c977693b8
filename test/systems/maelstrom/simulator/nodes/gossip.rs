// A broadcast node on tokio. It repeats each value to each peer until that peer acknowledges it.
// One task reads the input with blocking calls, which stops the timers unless the runtime sees several processors.
// Gossip carries the time, and hash tables have a random order, so the output depends on the clock and on randomness.
use serde_json::{json, Value};
use std::collections::{HashMap, HashSet};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tokio::sync::mpsc;

#[derive(Default)]
struct Node {
    id: Value,
    values: HashSet<i64>,
    /// The values that each peer is known to have.
    acknowledged: HashMap<String, HashSet<i64>>,
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

impl Node {
    fn send(&self, dest: &str, body: Value) {
        println!("{}", json!({"src": self.id, "dest": dest, "body": body}));
    }

    fn handle(&mut self, src: &str, body: &Value) {
        for value in items(&body["messages"]).filter_map(Value::as_i64) {
            self.values.insert(value);
            self.acknowledged.entry(src.into()).or_default().insert(value);
        }
        let kind = body["type"].as_str().unwrap();
        let mut reply = json!({"type": format!("{kind}_ok"), "in_reply_to": body["msg_id"]});
        match kind {
            "init" => {
                self.id = body["node_id"].clone();
                let peers = items(&body["node_ids"]).filter(|node| **node != self.id);
                self.acknowledged = peers.map(|peer| (peer.as_str().unwrap().into(), HashSet::new())).collect();
            }
            "broadcast" => self.values.extend(body["message"].as_i64()),
            "read" => reply["messages"] = json!(self.values),
            "gossip" => reply = json!({"type": "gossip_ok", "messages": body["messages"]}),
            "gossip_ok" => return,
            _ => {}
        }
        self.send(src, reply);
    }

    fn gossip(&self) {
        let sent_at = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs_f64();
        for (peer, known) in &self.acknowledged {
            let messages: Vec<_> = self.values.difference(known).collect();
            if !messages.is_empty() {
                self.send(peer, json!({"type": "gossip", "messages": messages, "sent_at": sent_at}));
            }
        }
    }
}

async fn serve(mut inbox: mpsc::UnboundedReceiver<Value>) {
    let mut node = Node::default();
    let mut ticks = tokio::time::interval(Duration::from_millis(100));
    loop {
        tokio::select! {
            _ = ticks.tick() => node.gossip(),
            message = inbox.recv() => match message {
                Some(message) => node.handle(message["src"].as_str().unwrap(), &message["body"]),
                None => return,
            },
        }
    }
}

#[tokio::main]
async fn main() {
    let (sender, inbox) = mpsc::unbounded_channel();
    tokio::spawn(async move {
        for line in std::io::stdin().lines() {
            sender.send(serde_json::from_str(&line.unwrap()).unwrap()).unwrap();
        }
    });
    serve(inbox).await;
}
