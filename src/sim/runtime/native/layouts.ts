/** The structures of system calls, with the names of Linux's headers. `_` marks what is unused. */
// biome-ignore-all format: tables

import {
  be16, big64, chars, i32, i64, struct, u8, u16, u32,
} from '#packages/struct-layout/struct';

export const timespec = struct({ tv_sec: i64, tv_nsec: i64 });
const time = chars(timespec.sizeof);
export const itimerspec = struct({ it_interval: time, it_value: time });

export const iovec = struct({ iov_base: i64, iov_len: i64 });
export const pollfd = struct({ fd: i32, events: u16, revents: u16 });
export const flock = struct({ l_type: u16, l_whence: u16, l_start: i64, l_len: i64, l_pid: i32 });
export const dirent64 = struct({
  d_ino: i64, d_off: i64, d_reclen: u16, d_type: u8, d_name: chars(256),
});
export const statx = struct({
  stx_mask: u32, stx_blksize: u32, stx_attributes: i64, stx_nlink: u32, stx_uid: u32, stx_gid: u32,
  stx_mode: u16, stx_ino: i64, stx_size: i64, stx_blocks: i64, stx_attributes_mask: i64,
  stx_atime: time, stx_btime: time, stx_ctime: time, stx_mtime: time,
  stx_rdev_major: u32, stx_rdev_minor: u32, stx_dev_major: u32, stx_dev_minor: u32, _: chars(112),
});
export const statfs = struct({
  f_type: i64, f_bsize: i64, f_blocks: i64, f_bfree: i64, f_bavail: i64, f_files: i64,
  f_ffree: i64, f_fsid: i64, f_namelen: i64, f_frsize: i64, _: chars(40),
});
export const iocb = struct({
  aio_data: big64, aio_key: u32, aio_rw_flags: i32, aio_lio_opcode: u16, aio_reqprio: u16,
  aio_fildes: i32, aio_buf: i64, aio_nbytes: i64, aio_offset: i64, _: i64,
  aio_flags: i32, aio_resfd: i32,
});

export const sockaddr_in = struct({
  sin_family: u16, sin_port: be16, sin_addr: chars(4), _: chars(8),
});
export const sockaddr_in6 = struct({
  sin6_family: u16, sin6_port: be16, sin6_flowinfo: u32, sin6_addr: chars(16), sin6_scope_id: u32,
});
export const sockaddr_un = struct({ sun_family: u16, sun_path: chars(108) });
export const sockaddr_nl = struct({ nl_family: u16, nl_pid: i32, nl_groups: u32 });
export const nlmsghdr = struct({
  nlmsg_len: u32, nlmsg_type: u16, nlmsg_flags: u16, nlmsg_seq: u32, nlmsg_pid: u32,
});
export const msghdr = struct({
  msg_name: i64, msg_namelen: i32, msg_iov: i64, msg_iovlen: i64,
  msg_control: i64, msg_controllen: i64, msg_flags: i32,
});
export const cmsghdr = struct({ cmsg_len: i64, cmsg_level: i32, cmsg_type: i32 });
export const in_pktinfo = struct({ ipi_ifindex: i32, ipi_spec_dst: chars(4), ipi_addr: chars(4) });
export const in6_pktinfo = struct({ ipi6_addr: chars(16), ipi6_ifindex: i32 });
export const linger = struct({ l_onoff: i32, l_linger: i32 });
export const ifconf = struct({ ifc_len: i32, ifc_buf: i64 });

export const rlimit = struct({ rlim_cur: i64, rlim_max: i64 });
export const robust_list_head = struct({ list: i64, futex_offset: i64, list_op_pending: i64 });
/** Only its start, which the shim keeps. A child's status takes the place of `si_value`. */
export const siginfo_t = struct({
  si_signo: i32, si_errno: i32, si_code: i32, _: i32, si_pid: i32, si_uid: u32, si_value: big64,
});
export const sigevent = struct({
  sigev_value: big64, sigev_signo: i32, sigev_notify: i32, sigev_notify_thread_id: i32,
  _: chars(44),
});
export const signalfd_siginfo = struct({
  ssi_signo: i32, ssi_errno: i32, ssi_code: i32, ssi_pid: i32, ssi_uid: u32, _unused: chars(20),
  ssi_status: i32, ssi_int: i32, ssi_ptr: big64, _: chars(72),
});
