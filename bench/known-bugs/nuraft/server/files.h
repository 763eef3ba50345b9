// Durable files in the working directory, and their encoding.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cstring>
#include <fstream>
#include <libnuraft/nuraft.hxx>
#include <sstream>

using namespace nuraft;
using std::string;

inline long checked(long result, const char* call) {
  if (result >= 0) return result;
  perror(call);
  _exit(1);
}

inline bool write_all(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    ssize_t count = write(fd, bytes.data(), bytes.size());
    if (count < 0) return false;
    bytes.remove_prefix(count);
  }
  return true;
}

inline void write_durably(int fd, const string& bytes) {
  checked(write_all(fd, bytes) ? fsync(fd) : -1, "write");
}

inline void replace_file(const string& name, const string& bytes) {
  static int directory = checked(open(".", O_RDONLY), "open");
  string temporary = name + ".tmp";
  int fd = checked(open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600), "open");
  write_durably(fd, bytes);
  close(fd);
  checked(rename(temporary.c_str(), name.c_str()), "rename");
  checked(fsync(directory), "fsync");
}

// A missing file is empty.
inline string read_file(const string& name) {
  std::ostringstream bytes;
  bytes << std::ifstream(name).rdbuf();
  return bytes.str();
}

inline string bytes_of(const buffer& data) { return {(char*)data.data_begin(), data.size()}; }

inline ptr<buffer> buffer_of(const string& bytes) {
  auto data = buffer::alloc(bytes.size());
  memcpy(data->data_begin(), bytes.data(), bytes.size());
  return data;
}

inline uint64_t hash_of(const string& bytes) { return std::hash<string>{}(bytes); }

inline string frame(const string& bytes) {
  uint64_t header[] = {bytes.size(), hash_of(bytes)};
  return string((char*)header, sizeof header) + bytes;
}

// Stops at the first torn frame.
inline std::vector<string> frames_of(std::string_view bytes) {
  std::vector<string> frames;
  uint64_t header[2];
  while (bytes.size() >= sizeof header) {
    memcpy(header, bytes.data(), sizeof header);
    string body(bytes.substr(sizeof header, header[0]));
    if (body.size() != header[0] || hash_of(body) != header[1]) break;
    bytes.remove_prefix(sizeof header + body.size());
    frames.push_back(std::move(body));
  }
  return frames;
}
