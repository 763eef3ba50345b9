/**
 * The file added to Go's package `net`. `../sockets.ts` is the host's side. Reads, writes, accepts
 * and deadlines go through WASI.
 */

export const netSource = `package net

import (
	"context"
	"internal/poll"
	"os"
	"syscall"
	"time"
	"unsafe"
)

// An IPv4 address and a port, as the host reads and writes them.
type simAddress struct {
	ip   [4]byte
	port uint32
}

//go:wasmimport dissent open_socket
func simOpen(isDatagram bool, local, remote unsafe.Pointer, fd *int32) syscall.Errno

//go:wasmimport dissent socket_error
func simSocketError(fd int32) syscall.Errno

//go:wasmimport dissent socket_address
func simSocketAddress(fd int32, isRemote bool, out unsafe.Pointer)

//go:wasmimport dissent send_to
func simSendTo(fd int32, data unsafe.Pointer, size uint32, to unsafe.Pointer) syscall.Errno

//go:wasmimport dissent receive_from
func simReceiveFrom(fd int32, data unsafe.Pointer, size uint32, from unsafe.Pointer, n *uint32) syscall.Errno

//go:wasmimport dissent resolve
func simResolve(host string, out unsafe.Pointer)

func simLookup(host string) IP {
	var a simAddress
	simResolve(host, unsafe.Pointer(&a))
	return IPv4(a.ip[0], a.ip[1], a.ip[2], a.ip[3])
}

// Returns nil for no address. IPv6 has only its loopback and wildcard addresses.
func simEncode(addr sockaddr) (*simAddress, error) {
	var ip IP
	var port int
	if a, _ := addr.(*TCPAddr); a != nil {
		ip, port = a.IP, a.Port
	} else if a, _ := addr.(*UDPAddr); a != nil {
		ip, port = a.IP, a.Port
	} else {
		return nil, nil
	}
	switch {
	case ip.To4() != nil:
		return &simAddress{[4]byte(ip.To4()), uint32(port)}, nil
	case ip.IsLoopback():
		return &simAddress{[4]byte{127, 0, 0, 1}, uint32(port)}, nil
	case len(ip) == 0 || ip.IsUnspecified():
		return &simAddress{port: uint32(port)}, nil
	}
	return nil, syscall.ENETUNREACH
}

func (fd *netFD) simAddr(isRemote bool) Addr {
	var a simAddress
	simSocketAddress(int32(fd.pfd.Sysfd), isRemote, unsafe.Pointer(&a))
	if fd.sotype == syscall.SOCK_DGRAM {
		return &UDPAddr{IP: a.ip[:], Port: int(a.port)}
	}
	return &TCPAddr{IP: a.ip[:], Port: int(a.port)}
}

// TCP and UDP go to the host. Unix sockets stay within the process.
func socket(ctx context.Context, net string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	if family == syscall.AF_UNIX || sotype == syscall.SOCK_RAW {
		return fakeSocket(ctx, net, family, sotype, proto, ipv6only, laddr, raddr, control)
	}
	local, err := simEncode(laddr)
	if err != nil {
		return nil, os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	}
	remote, err := simEncode(raddr)
	if err != nil {
		return nil, os.NewSyscallError("connect", err)
	}
	var n int32
	isStream := sotype == syscall.SOCK_STREAM
	if e := simOpen(!isStream, unsafe.Pointer(local), unsafe.Pointer(remote), &n); e != 0 {
		return nil, os.NewSyscallError("bind", e)
	}
	fd := newPollFD(net, poll.FD{Sysfd: int(n), IsStream: isStream, ZeroReadIsEOF: isStream})
	fd.family, fd.sotype, fd.isConnected = syscall.AF_INET, sotype, remote != nil
	if control != nil {
		// Its error is ignored, because Control functions often fail on any platform but Linux.
		network, address, c := fd.simControlled()
		control(ctx, network, address, c)
	}
	if err = fd.init(); err == nil && isStream && remote != nil {
		err = fd.simAwaitConnection(ctx)
	}
	if err != nil {
		fd.Close()
		return nil, err
	}
	if remote == nil {
		fd.setAddr(fd.simAddr(false), nil)
	} else {
		fd.setAddr(fd.simAddr(false), fd.simAddr(true))
	}
	return fd, nil
}

func (fd *netFD) simAwaitConnection(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { fd.pfd.SetWriteDeadline(time.Unix(1, 0)) })
	err := fd.pfd.WaitWrite()
	if !stop() {
		return mapErr(ctx.Err())
	}
	if e := simSocketError(int32(fd.pfd.Sysfd)); e != 0 {
		return os.NewSyscallError("connect", e)
	}
	return err
}

// The methods below hide those of the embedded fake socket.

func (fd *netFD) readFromInet4(p []byte, from *syscall.SockaddrInet4) (int, error) {
	var a simAddress
	var n uint32
	var e syscall.Errno
	err := fd.pfd.RawRead(func(s uintptr) bool {
		e = simReceiveFrom(int32(s), unsafe.Pointer(unsafe.SliceData(p)), uint32(len(p)), unsafe.Pointer(&a), &n)
		return e != syscall.EAGAIN
	})
	if err == nil && e != 0 {
		err = os.NewSyscallError("recvfrom", e)
	}
	from.Addr, from.Port = a.ip, int(a.port)
	return int(n), err
}

func (fd *netFD) writeToInet4(p []byte, to *syscall.SockaddrInet4) (int, error) {
	a := simAddress{to.Addr, uint32(to.Port)}
	var e syscall.Errno
	err := fd.pfd.RawWrite(func(s uintptr) bool {
		e = simSendTo(int32(s), unsafe.Pointer(unsafe.SliceData(p)), uint32(len(p)), unsafe.Pointer(&a))
		return true
	})
	if err == nil && e != 0 {
		err = os.NewSyscallError("sendto", e)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

func (fd *netFD) readMsgInet4(p, oob []byte, flags int, from *syscall.SockaddrInet4) (n, oobn, retflags int, err error) {
	n, err = fd.readFromInet4(p, from)
	return
}

func (fd *netFD) writeMsgInet4(p, oob []byte, to *syscall.SockaddrInet4) (n, oobn int, err error) {
	if to == nil {
		n, err = fd.Write(p)
	} else {
		n, err = fd.writeToInet4(p, to)
	}
	return
}

func (fd *netFD) writeMsg(p, oob []byte, to syscall.Sockaddr) (n, oobn int, err error) {
	if fd.fakeNetFD != nil {
		return fd.fakeNetFD.writeMsg(p, oob, to)
	}
	inet4, _ := to.(*syscall.SockaddrInet4)
	return fd.writeMsgInet4(p, oob, inet4)
}
`;
