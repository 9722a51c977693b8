#include <fstream>

namespace engine {
template <typename Record> struct Log {
  void append(Record record) const { std::ofstream("log", std::ios::app) << record << std::flush; }
};
}

extern "C" int engine_put(const char *line) {
  engine::Log<const char *>().append(line);
  return 0;
}
