// A broadcast node on the threads of C++. It sends all its values to a random peer, again and again.
// Gossip carries the time, and std::random_device seeds the choices, so the output depends on both.
// It reads only JSON without spaces.
#include <chrono>
#include <condition_variable>
#include <iostream>
#include <mutex>
#include <random>
#include <set>
#include <sstream>
#include <thread>
#include <vector>

using std::string;

static std::mutex lock;
static std::condition_variable input_ended;
static bool has_ended;
// Names and values are kept as JSON text.
static string self;
static std::vector<string> peers;
static std::set<string> values;

// The JSON text of a field, without the brackets of a list. It is empty if the field is missing.
static string field(const string &line, const string &name) {
  size_t start = line.find('"' + name + "\":");
  if (start == string::npos) return "";
  start += name.size() + 3;
  bool is_list = line[start] == '[';
  start += is_list;
  return line.substr(start, line.find_first_of(is_list ? "]" : ",}", start) - start);
}

static std::vector<string> items(const string &list) {
  std::vector<string> all;
  std::istringstream text(list);
  for (string item; std::getline(text, item, ',');) all.push_back(item);
  return all;
}

static string all_values() {
  string list;
  for (const string &value : values) list += (list.empty() ? "" : ",") + value;
  return ",\"messages\":[" + list + "]";
}

static void send(const string &dest, const string &body) {
  std::cout << "{\"src\":" << self << ",\"dest\":" << dest << ",\"body\":{" << body << "}}" << std::endl;
}

static void handle(const string &line) {
  std::lock_guard held(lock);
  string quoted = field(line, "type"), type = quoted.substr(1, quoted.size() - 2);
  for (const string &value : items(field(line, type == "gossip" ? "messages" : "message"))) values.insert(value);
  if (type == "gossip") return;
  if (type == "init") self = field(line, "node_id");
  for (const string &node : items(field(line, "node_ids")))
    if (node != self) peers.push_back(node);
  string reply = "\"type\":\"" + type + "_ok\",\"in_reply_to\":" + field(line, "msg_id");
  send(field(line, "src"), type == "read" ? reply + all_values() : reply);
}

static void gossip() {
  std::mt19937 random(std::random_device{}());
  std::unique_lock held(lock);
  while (!input_ended.wait_for(held, std::chrono::milliseconds(50 + random() % 100), [] { return has_ended; })) {
    if (peers.empty()) continue;
    string sent_at = std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
    send(peers[random() % peers.size()], "\"type\":\"gossip\",\"sent_at\":\"" + sent_at + '"' + all_values());
  }
}

int main() {
  std::cin.tie(nullptr);
  std::thread gossiping(gossip);
  for (string line; std::getline(std::cin, line);) handle(line);
  {
    std::lock_guard held(lock);
    has_ended = true;
  }
  input_ended.notify_one();
  gossiping.join();
}
