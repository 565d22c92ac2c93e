using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using Swim.Core.Storage;

namespace Swim.Node.Platform;

/// <summary>
/// What Linux, Windows and macOS each do in their own way. <see cref="HostPlatform.Current"/> is the one of this machine. Syncs and
/// locks throw <see cref="DiskException"/>; the other file operations throw what those of .NET do.
/// </summary>
internal interface IPlatform
{
    /// <summary>As people call the system.</summary>
    string Name { get; }

    /// <summary>False until the tests have passed on real machines with this system.</summary>
    bool IsForProduction { get; }

    /// <summary>Milliseconds that pass at the rate of the wall clock, also while the machine sleeps, and never jump.</summary>
    long BootMs { get; }

    /// <summary>False where other spellings open a file too, such as one in capitals.</summary>
    bool HasExactFileNames { get; }

    /// <summary>Makes the data and length of a file durable.</summary>
    void SyncData(SafeFileHandle file, string name);

    /// <summary>Makes the names in a directory durable.</summary>
    void SyncDirectory(string path);

    /// <summary>
    /// Opens or creates a file and locks it, until the result is disposed or the process ends; null when another holds it, be it in
    /// this process. Child processes do not inherit it.
    /// </summary>
    IDisposable? TryLock(string path);

    /// <summary>Opens an existing file for reading and writing.</summary>
    SafeFileHandle OpenFile(string path);

    /// <summary>Opens a file for writing, without a buffer. If that creates it, only its owner can read it.</summary>
    FileStream OpenPrivate(string path, FileMode mode);

    /// <summary>Creates a directory that only its owner can enter.</summary>
    void CreatePrivateDirectory(string path);

    /// <summary>Renames a file at one stroke, in place of any other of that name. Both must be closed.</summary>
    void Rename(string from, string to);

    /// <summary>Removes a closed file, if it is there.</summary>
    void Delete(string path);

    /// <summary>True where a file operation failed for lack of space, or of quota.</summary>
    bool IsDiskFull(Exception failure);

    /// <summary>What this user may still write to the file system that has the directory.</summary>
    long FreeBytesOf(string directory);

    /// <summary>Sets up a new UDP socket: a receive waits for a packet, and ends when the socket is disposed.</summary>
    void PrepareDatagrams(Socket socket);

    /// <summary>Sets up a new TCP socket, so that connecting to a closed port fails at the first refusal.</summary>
    void PrepareProbe(Socket socket);

    /// <summary>Takes over a certificate whose key is only in memory, and gives one that TLS can use until <see cref="Discard"/>.</summary>
    X509Certificate2 ForHandshakes(X509Certificate2 certificate);

    /// <summary>Removes what <see cref="ForHandshakes"/> has left with the system.</summary>
    void Discard(X509Certificate2 certificate);

    /// <summary>Starts a program so that it can be ended with all that it starts.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The system would not.</exception>
    IRunningProgram Start(ProcessStartInfo program);
}
