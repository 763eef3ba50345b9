/*
 * A Node addon for checkpoints: `fork()` and `call(number, ...arguments)`. Both return a negative
 * errno on failure. It links no library, so that it loads with any C library and release of Node.
 */
#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <sys/mman.h>
#include <unistd.h>

typedef void *handle;
int napi_get_cb_info(handle env, handle info, size_t *count, handle *arguments, handle *self, void **data);
int napi_get_value_int64(handle env, handle value, long *result);
int napi_get_buffer_info(handle env, handle value, void **data, size_t *size);
int napi_create_int64(handle env, long value, handle *result);
int napi_create_function(handle env, const char *name, size_t size, handle (*run)(handle, handle), void *data, handle *result);
int napi_set_named_property(handle env, handle object, const char *name, handle value);
int napi_get_uv_event_loop(handle env, handle *loop);
int uv_loop_fork(handle loop);

static handle result_of(handle env, long value) {
  handle result;
  napi_create_int64(env, value < 0 ? -errno : value, &result);
  return result;
}

/*
 * V8 marks each page of its heap MADV_DONTFORK, so no JavaScript may run between this and the fork.
 */
static long inherit_all_memory(void) {
  int fd = open("/proc/self/maps", O_RDONLY);
  if (fd < 0) return -1;
  char text[4096];
  long range[2] = {0, 0}, field = 0, size;
  while ((size = read(fd, text, sizeof text)) > 0) {
    for (char *c = text; c < text + size; c++) {
      if (*c == '\n') {
        madvise((void *)range[0], range[1] - range[0], MADV_DOFORK);
        range[0] = range[1] = field = 0;
      } else if (*c == '-' || *c == ' ') field++;
      else if (field < 2) range[field] = 16UL * range[field] + (*c <= '9' ? *c - '0' : *c - 'a' + 10);
    }
  }
  close(fd);
  return size;
}

static handle fork_node(handle env, __attribute__((unused)) handle info) {
  long pid = inherit_all_memory() ?: fork();
  handle loop;
  if (pid == 0 && (napi_get_uv_event_loop(env, &loop) || uv_loop_fork(loop))) _exit(1);
  return result_of(env, pid);
}

/* Each argument is a number or a buffer. */
static handle call(handle env, handle info) {
  handle values[7];
  long a[7] = {0};
  size_t count = 7;
  napi_get_cb_info(env, info, &count, values, 0, 0);
  for (size_t i = 0; i < count && i < 7; i++) {
    if (napi_get_value_int64(env, values[i], a + i)) napi_get_buffer_info(env, values[i], (void **)(a + i), 0);
  }
  return result_of(env, syscall(a[0], a[1], a[2], a[3], a[4], a[5], a[6]));
}

static void export(handle env, handle exports, const char *name, handle (*run)(handle, handle)) {
  handle function;
  napi_create_function(env, name, -1, run, 0, &function);
  napi_set_named_property(env, exports, name, function);
}

handle napi_register_module_v1(handle env, handle exports) {
  export(env, exports, "fork", fork_node);
  export(env, exports, "call", call);
  return exports;
}
