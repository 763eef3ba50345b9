// The file holds the start index and then the entries. Truncation and compaction replace it.
#pragma once

#include "files.h"

class Log : public log_store {
 public:
  Log() : entries(frames_of(read_file("log"))) {
    if (!entries.empty()) {
      start = std::stoul(entries.front());
      entries.erase(entries.begin());
    }
    // Drops a torn tail, and syncs what a killed process had written or renamed.
    rewrite();
  }

  ulong start_index() const override {
    std::lock_guard guard(mutex);
    return start;
  }

  ulong next_slot() const override {
    std::lock_guard guard(mutex);
    return start + entries.size();
  }

  ptr<log_entry> last_entry() const override {
    std::lock_guard guard(mutex);
    return entries.empty() ? cs_new<log_entry>(0, nullptr) : decode(entries.back());
  }

  ptr<log_entry> entry_at(ulong index) override {
    std::lock_guard guard(mutex);
    if (index >= next_slot()) return nullptr;
    return index < start ? cs_new<log_entry>(0, buffer::alloc(8)) : decode(entries[index - start]);
  }

  ulong term_at(ulong index) override {
    auto entry = entry_at(index);
    return entry ? entry->get_term() : 0;
  }

  ptr<std::vector<ptr<log_entry>>> log_entries(ulong from, ulong to) override {
    std::lock_guard guard(mutex);
    if (from < start || to > next_slot()) return nullptr;
    auto range = cs_new<std::vector<ptr<log_entry>>>();
    while (from < to) range->push_back(entry_at(from++));
    return range;
  }

  ulong append(ptr<log_entry>& entry) override {
    std::lock_guard guard(mutex);
    entries.push_back(bytes_of(*entry->serialize()));
    unwritten += frame(entries.back());
    return next_slot() - 1;
  }

  void write_at(ulong index, ptr<log_entry>& entry) override {
    replace_from(index, {bytes_of(*entry->serialize())});
  }

  void end_of_append_batch(ulong, ulong) override { flush(); }

  bool flush() override {
    std::lock_guard guard(mutex);
    if (!unwritten.empty()) write_durably(fd, unwritten);
    unwritten.clear();
    return true;
  }

  ptr<buffer> pack(ulong index, int32 count) override {
    std::lock_guard guard(mutex);
    string bytes;
    while (count--) bytes += frame(entries.at(index++ - start));
    return buffer_of(bytes);
  }

  void apply_pack(ulong index, buffer& pack) override {
    replace_from(index, frames_of(bytes_of(pack)));
  }

  bool compact(ulong last) override {
    std::lock_guard guard(mutex);
    if (last < start) return true;
    entries.erase(entries.begin(), entries.begin() + std::min(last + 1 - start, entries.size()));
    start = last + 1;
    rewrite();
    return true;
  }

 private:
  mutable std::recursive_mutex mutex;
  ulong start = 1;
  std::vector<string> entries;
  string unwritten;
  int fd = -1;

  static ptr<log_entry> decode(const string& bytes) {
    return log_entry::deserialize(*buffer_of(bytes));
  }

  void replace_from(ulong index, const std::vector<string>& suffix) {
    std::lock_guard guard(mutex);
    if (index < start || index > next_slot()) throw std::out_of_range("write outside the log");
    entries.resize(index - start);
    entries.insert(entries.end(), suffix.begin(), suffix.end());
    rewrite();
  }

  void rewrite() {
    string bytes = frame(std::to_string(start));
    for (auto& entry : entries) bytes += frame(entry);
    replace_file("log", bytes);
    unwritten.clear();
    if (fd >= 0) close(fd);
    fd = checked(open("log", O_WRONLY | O_APPEND), "open");
  }
};
