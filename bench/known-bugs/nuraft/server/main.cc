// A key-value server on NuRaft, for ../../servers/client.ts. Reads go through the log.
// Arguments: the options as a JSON object of strings, and ID=HOST:PORT for each initial member.

#include <arpa/inet.h>
#include <signal.h>

#include <thread>

#include "state.h"

using Fields = std::map<string, string>;
using std::to_string;

// Parses a JSON object of strings, which stay escaped.
Fields parse(const char* json) {
  std::vector<string> strings;
  while ((json = strchr(json, '"'))) {
    const char* first = ++json;
    while (*json && *json != '"') json += *json == '\\' && json[1] ? 2 : 1;
    if (*json) strings.emplace_back(first, json++);
  }
  Fields fields;
  for (size_t i = 1; i < strings.size(); i += 2) fields[strings[i - 1]] = strings[i];
  return fields;
}

string value(const string& json) { return "{\"value\":" + json + "}"; }
string fail(const string& message) { return "{\"error\":\"" + message + "\"}"; }
string name_of(int id) { return id > 0 ? "\"n" + to_string(id) + '"' : "null"; }

string administer(raft_server& raft, const string& op, int id, const string& address) {
  if (!raft.is_leader()) return fail("not the leader");
  if (op == "transfer") {
    if (id != raft.get_id()) raft.yield_leadership(false, id);
    return value("true");
  }
  auto is_done = [&] { return bool(raft.get_srv_config(id)) == (op == "add"); };
  if (is_done()) return value("true");
  auto result = op == "add" ? raft.add_srv(srv_config(id, address)) : raft.remove_srv(id);
  if (result->get_result_code() == CANNOT_REMOVE_LEADER) raft.yield_leadership();
  if (!result->get_accepted()) return fail(result->get_result_str());
  // Both calls return before the change is committed.
  for (int i = 0; i < 20 && !is_done(); i++) usleep(50'000);
  return is_done() ? value("true") : fail("not committed yet");
}

string respond(raft_server& raft, Fields request) {
  string op = request["op"];
  if (op == "status") {
    return value(string("{\"leads\":") + (raft.is_leader() ? "true" : "false") +
                 ",\"term\":" + to_string(raft.get_term()) +
                 ",\"committed\":" + to_string(raft.get_committed_log_idx()) + "}");
  }
  if (op == "members") {
    string names;
    auto config = raft.get_config();
    for (auto& member : config->get_servers()) names += "," + name_of(member->get_id());
    return value("[" + names.substr(1) + "]");
  }
  if (request.count("node")) {
    return administer(raft, op, std::stoi(request["node"].substr(1)), request["address"]);
  }
  string command;
  for (auto field : {"op", "key", "value", "from"}) command += frame(request[field]);
  auto result = raft.append_entries({buffer_of(command)});
  if (result->get_result_code() == NOT_LEADER) {
    return "{\"refused\":\"not the leader\",\"leader\":" + name_of(raft.get_leader()) + "}";
  }
  if (result->get_result_code() != OK || !result->get()) return fail(result->get_result_str());
  return value(bytes_of(*result->get()));
}

void serve(ptr<raft_server> raft, int fd) {
  FILE* input = fdopen(fd, "r");
  char* line = nullptr;
  size_t capacity = 0;
  while (getline(&line, &capacity, input) > 0 && strchr(line, '\n')) {
    if (!write_all(fd, respond(*raft, parse(line)) + '\n')) break;
  }
  free(line);
  fclose(input);
}

void accept_clients(ptr<raft_server> raft, string host, int port) {
  sockaddr_in address{AF_INET, htons(port), {inet_addr(host.c_str())}};
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  checked(bind(listener, (sockaddr*)&address, sizeof address), "bind");
  checked(listen(listener, 128), "listen");
  while (true) {
    int fd = accept(listener, nullptr, nullptr);
    if (fd >= 0) std::thread(serve, raft, fd).detach();
  }
}

struct Logger : logger {
  const int level = getenv("LOG_LEVEL") ? atoi(getenv("LOG_LEVEL")) : 4;
  int get_level() override { return level; }
  void put_details(int, const char*, const char*, size_t, const string& line) override {
    puts(line.c_str());
  }
};

cb_func::ReturnCode log_role(cb_func::Type type, cb_func::Param* param) {
  if (type == cb_func::BecomeLeader) printf("leader in term %lu\n", *(ulong*)param->ctx);
  return cb_func::Ok;
}

int main(int argc, char** argv) {
  setlinebuf(stdout);
  signal(SIGPIPE, SIG_IGN);
  sigset_t termination;
  sigemptyset(&termination);
  sigaddset(&termination, SIGTERM);
  sigprocmask(SIG_BLOCK, &termination, nullptr);

  Fields options = parse(argv[1]);
  auto number = [&](const char* name) { return std::stoi(options.at(name)); };
  checked(chdir(options["dir"].c_str()), "chdir");
  cluster_config initial;
  for (int i = 2; i < argc; i++) {
    initial.get_servers().push_back(cs_new<srv_config>(atoi(argv[i]), strchr(argv[i], '=') + 1));
  }
  auto state = cs_new<State>(number("id"), initial);
  if (options["fixCommit"] == "true") {
    // A leader's last entry always has its current term.
    state->machine->may_commit = [log = state->log](ulong index) {
      return log->term_at(index) == log->last_entry()->get_term();
    };
  }

  raft_params params;
  params.election_timeout_upper_bound_ = number("electionTimeoutMs");
  params.election_timeout_lower_bound_ = number("electionTimeoutMs") / 2;
  params.heart_beat_interval_ = number("electionTimeoutMs") / 4;
  params.snapshot_distance_ = number("snapshot");
  params.reserved_log_items_ = number("trailing");
  params.max_append_size_ = number("batch");
  asio_service::options asio;
  asio.thread_pool_size_ = 4;
  raft_server::init_options init;
  init.skip_initial_election_timeout_ = options["joins"] == "true" && !state->read_state();
  init.raft_callback_ = log_role;
  raft_launcher launcher;
  auto raft =
      launcher.init(state->machine, state, cs_new<Logger>(), number("peer"), asio, params, init);
  if (!raft) return 1;
  std::thread(accept_clients, raft, options["host"], number("port")).detach();

  int received;
  sigwait(&termination, &received);
  launcher.shutdown();
  _exit(0);
}
