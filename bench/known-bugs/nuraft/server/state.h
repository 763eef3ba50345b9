// The durable term, vote and configuration.
#pragma once

#include "log.h"
#include "machine.h"

class State : public state_mgr {
 public:
  const ptr<Log> log = cs_new<Log>();
  const ptr<Machine> machine = cs_new<Machine>();

  State(int id, const cluster_config& initial) : id(id) {
    if (read_file("config").empty()) save_config(initial);
    auto meta = machine->last_snapshot();
    if (!meta) return;
    // Completes a snapshot installation that a crash has interrupted.
    ulong index = meta->get_last_log_idx();
    if (log->term_at(index) != meta->get_last_log_term()) log->compact(index);
    auto config = meta->get_last_config();
    if (config->get_log_idx() > load_config()->get_log_idx()) save_config(*config);
  }

  ptr<cluster_config> load_config() override {
    return cluster_config::deserialize(*buffer_of(read_file("config")));
  }

  void save_config(const cluster_config& config) override {
    replace_file("config", bytes_of(*config.serialize()));
  }

  ptr<srv_state> read_state() override {
    string bytes = read_file("state");
    return bytes.empty() ? nullptr : srv_state::deserialize(*buffer_of(bytes));
  }

  void save_state(const srv_state& state) override {
    replace_file("state", bytes_of(*state.serialize()));
    int candidate = state.get_voted_for();
    if (candidate >= 0) printf("voted for %d in term %lu\n", candidate, state.get_term());
  }

  ptr<log_store> load_log_store() override { return log; }

  int32 server_id() override { return id; }

  void system_exit(int code) override {
    // This asks for a restart after a long partition, and 3.0.0 cannot turn it off.
    if (code == N22_unrecoverable_isolation) return;
    printf("fatal error: %s\n", raft_err_msg[-code]);
    abort();
  }

 private:
  const int id;
};
