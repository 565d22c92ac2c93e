using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swim.Chaos;

/// <summary>A network device of Linux whose Ethernet frames this process reads and writes. It is gone when the process is.</summary>
internal sealed partial class Tap
{
    private const nuint TUNSETIFF = 0x400454CA;
    private const short IFF_TAP = 0x0002, IFF_NO_PI = 0x1000;
    private const int RequestBytes = 40, NameBytes = 16, FrameBytesMax = 65_536;

    private readonly SafeFileHandle _device = File.OpenHandle("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
    private readonly byte[] _buffer = new byte[FrameBytesMax];

    public Tap(string name)
    {
        var request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(name, request.AsSpan(0, NameBytes - 1));
        MemoryMarshal.Write(request.AsSpan(NameBytes), (short)(IFF_TAP | IFF_NO_PI));
        if (Control(_device, TUNSETIFF, request) != 0) throw new Win32Exception(Marshal.GetLastPInvokeError(), $"no TAP device {name}");
    }

    /// <summary>Waits for the next frame; empty if a signal came first. For one thread.</summary>
    public byte[] Receive() => _buffer[..(int)Math.Max(0, Read(_device, _buffer, FrameBytesMax))];

    /// <summary>False if the device did not take it, as while it is down.</summary>
    public bool Send(byte[] frame) => Write(_device, frame, (nuint)frame.Length) >= 0;

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, nuint command, [In, Out] byte[] request);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(SafeFileHandle file, [Out] byte[] bytes, nuint count);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(SafeFileHandle file, [In] byte[] bytes, nuint count);
}
