using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using Swim.Core.State;

namespace Swim.Node.Platform;

/// <summary>
/// Abstracts the operations that differ between Linux, Windows and macOS: file syncs, locks, clocks, sockets, certificates and child
/// processes. <see cref="HostPlatform.Current"/> is the implementation for this machine. Syncs and locks throw <see cref="DiskException"/>,
/// and the other file operations throw the usual .NET exceptions.
/// </summary>
internal interface IPlatform
{
    /// <summary>The display name of the operating system.</summary>
    string Name { get; }

    /// <summary>False until the tests have passed on real machines with this operating system.</summary>
    bool IsForProduction { get; }

    /// <summary>
    /// A millisecond counter that runs at the rate of the wall clock, continues while the machine sleeps, and never jumps.
    /// </summary>
    long BootMs { get; }

    /// <summary>False if other spellings of a name open the same file, as on a case-insensitive file system.</summary>
    bool HasExactFileNames { get; }

    /// <summary>Makes the data and length of a file durable.</summary>
    void SyncData(SafeFileHandle file, string name);

    /// <summary>Makes the creation, renaming and deletion of files in a directory durable.</summary>
    void SyncDirectory(string path);

    /// <summary>
    /// Opens or creates a file, and locks it until the result is disposed or the process exits. Returns null if the file is already locked,
    /// even by this process. Child processes don't inherit the lock.
    /// </summary>
    IDisposable? TryLock(string path);

    /// <summary>Opens an existing file for reading and writing.</summary>
    SafeFileHandle OpenFile(string path);

    /// <summary>Opens a file for unbuffered writing. If the file is created, only its owner can read it.</summary>
    FileStream OpenPrivate(string path, FileMode mode);

    /// <summary>Creates a directory that only its owner can enter.</summary>
    void CreatePrivateDirectory(string path);

    /// <summary>Renames a file atomically, replacing any file with the new name. Both files must be closed.</summary>
    void Rename(string from, string to);

    /// <summary>Deletes a closed file, if it exists.</summary>
    void Delete(string path);

    /// <summary>Returns true if a file operation failed because the disk is full or a quota is exhausted.</summary>
    bool IsDiskFull(Exception failure);

    /// <summary>Returns the space that is available to this user on the file system that contains a directory.</summary>
    long FreeBytesOf(string directory);

    /// <summary>Configures a new UDP socket, so that a receive blocks until a packet arrives or the socket is disposed.</summary>
    void ConfigureUdpSocket(Socket socket);

    /// <summary>Configures a new TCP socket, so that connecting to a closed port fails immediately instead of retrying.</summary>
    void ConfigureProbeSocket(Socket socket);

    /// <summary>
    /// Takes ownership of a certificate whose private key is only in memory, and returns one that TLS can use until
    /// <see cref="ReleaseCertificate"/> is called.
    /// </summary>
    X509Certificate2 PrepareCertificate(X509Certificate2 certificate);

    /// <summary>Removes anything that <see cref="PrepareCertificate"/> has stored in the operating system.</summary>
    void ReleaseCertificate(X509Certificate2 certificate);

    /// <summary>Starts a program so that it can later be killed together with all its descendants.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The operating system couldn't start the program.</exception>
    IRunningProgram Start(ProcessStartInfo program);
}
