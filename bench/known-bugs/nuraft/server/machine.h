// The key-value state machine. Only its snapshots are durable.
#pragma once

#include <map>

#include "files.h"

class Machine : public state_machine {
 public:
  // Whether the leader may commit an index that a quorum has. NuRaft's default is yes.
  std::function<bool(ulong)> may_commit = [](ulong) { return true; };

  Machine() {
    if (string bytes = read_file("snapshot"); !bytes.empty()) restore(bytes);
    durable = applied;
  }

  // A command is its operation, key, value and expected value.
  ptr<buffer> commit(ulong index, buffer& data) override {
    std::lock_guard guard(mutex);
    advance(index, bytes_of(data));
    auto command = frames_of(bytes_of(data));
    auto found = values.find(command.at(1));
    string current = found == values.end() ? "null" : found->second;
    if (command[0] == "read") return buffer_of('"' + current + '"');
    if (command[0] == "cas" && current != command[3]) return buffer_of("false");
    values[command[1]] = command[2];
    return buffer_of("true");
  }

  void commit_config(ulong index, ptr<cluster_config>& config) override {
    std::lock_guard guard(mutex);
    advance(index, bytes_of(*config->serialize()));
  }

  uint64_t adjust_commit_index(const adjust_commit_index_params& params) override {
    ulong index = params.expected_commit_index_;
    return may_commit(index) ? index : params.current_commit_index_;
  }

  ulong last_commit_index() override { return applied; }

  ptr<snapshot> last_snapshot() override {
    std::lock_guard guard(mutex);
    return latest;
  }

  void create_snapshot(snapshot& meta, async_result<bool>::handler_type& done) override {
    {
      std::lock_guard guard(mutex);
      image = frame(bytes_of(*meta.serialize())) + frame(hash);
      for (auto& [key, value] : values) image += frame(key) + frame(value);
      persist(meta, image);
      latest = snapshot::deserialize(*meta.serialize());
    }
    bool succeeded = true;
    ptr<std::exception> error;
    done(succeeded, error);
  }

  int read_logical_snp_obj(snapshot& meta, void*&, ulong, ptr<buffer>& data, bool& last) override {
    std::lock_guard guard(mutex);
    if (meta.get_last_log_idx() != latest->get_last_log_idx()) return -1;
    data = buffer_of(image);
    last = true;
    return 0;
  }

  // NuRaft compacts the log before apply_snapshot, so the snapshot must be durable here.
  void save_logical_snp_obj(snapshot& meta, ulong& id, buffer& data, bool, bool) override {
    std::lock_guard guard(mutex);
    received = bytes_of(data);
    persist(meta, received);
    id++;
  }

  bool apply_snapshot(snapshot&) override {
    std::lock_guard guard(mutex);
    restore(received);
    printf("installed snapshot %lu\n", applied.load());
    return true;
  }

 private:
  // One thread saves and applies a snapshot, but another may save one in between.
  static inline thread_local string received;
  std::mutex mutex;
  std::map<string, string> values;
  std::atomic<ulong> applied = 0;
  ulong durable;
  string hash, image;
  ptr<snapshot> latest;

  void advance(ulong index, const string& entry) {
    applied = index;
    hash = std::to_string(hash_of(hash + entry));
    printf("applied %lu %s\n", index, hash.c_str());
  }

  void persist(snapshot& meta, const string& bytes) {
    if (meta.get_last_log_idx() <= durable) return;
    replace_file("snapshot", bytes);
    durable = meta.get_last_log_idx();
  }

  void restore(const string& bytes) {
    image = bytes;
    auto frames = frames_of(bytes);
    latest = snapshot::deserialize(*buffer_of(frames.at(0)));
    applied = latest->get_last_log_idx();
    hash = frames.at(1);
    values.clear();
    for (size_t i = 2; i < frames.size(); i += 2) values[frames[i]] = frames.at(i + 1);
  }
};
