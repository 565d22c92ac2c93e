using Swim.Core.State;

namespace Swim.Node.Disk;

/// <summary>
/// Stops a node from writing once another process has opened its directory, which can happen where file locks don't work. Every process
/// raises the epoch in the identity file before it reads the log, so the newest process wins. This class is thread-safe.
/// </summary>
internal sealed class DirectoryFence(string directory)
{
    /// <summary>The name of the file that holds the random token of the process that last opened the directory.</summary>
    public const string OwnerFile = "owner";

    private const int IdBytes = 8;

    private readonly byte[] _token = Guid.NewGuid().ToByteArray();
    private volatile bool _hasWrittenToken;

    // The identity that this process last wrote, and the path of its file. It is null until `Expect` is called.
    private volatile ExpectedIdentity? _expected;
    private volatile bool _isTakenOver;

    /// <summary>
    /// True if <see cref="ThrowIfTakenOver"/> rereads the files. That is worth its cost only if the directory's lock is unreliable.
    /// </summary>
    public bool ChecksEveryWrite { get; set; }

    public string Message =>
        $"Another process has opened the data directory {directory}, whose file locks don't work. This node has stopped writing to it. "
        + "Give each instance its own directory on a local disk.";

    /// <summary>
    /// Records the identity that this process is about to write to a file. An <paramref name="identity"/> is a node ID followed by a
    /// big-endian epoch.
    /// </summary>
    public void Expect(string file, byte[] identity)
    {
        ThrowIfTakenOver();
        _expected = new ExpectedIdentity(Path.Combine(directory, file), identity);
    }

    /// <summary>
    /// Writes a random token to the directory. Processes that start at the same time choose the same epoch, and the token ensures that at
    /// most one of them continues.
    /// </summary>
    public void WriteToken(IDisk disk)
    {
        try
        {
            AtomicFile.Write(disk, OwnerFile, _token, keepsRoom: true);
            _hasWrittenToken = true;
        }
        catch (DiskFullException)
        {
            // A node must be able to start on a full disk. The epoch still fences it.
        }
    }

    /// <summary>Returns a fence that rejects every write, for the abandoned threads of a node that has been restarted.</summary>
    public DirectoryFence CreateClosed() => new(directory) { _isTakenOver = true };

    public void ThrowIfTakenOver()
    {
        if (ChecksEveryWrite ? IsTakenOver() : _isTakenOver) throw new DiskException(Message);
    }

    /// <summary>
    /// Rereads the token and the identity file, and returns true if another process has written them. Once true, the result stays true.
    /// </summary>
    public bool IsTakenOver()
    {
        Span<byte> token = stackalloc byte[_token.Length];
        if (_hasWrittenToken && TryRead(Path.Combine(directory, OwnerFile), token) && !token.SequenceEqual(_token)) _isTakenOver = true;
        if (_isTakenOver || _expected is not { } expected) return _isTakenOver;
        Span<byte> stored = stackalloc byte[expected.Identity.Length];
        if (!TryRead(expected.Path, stored)) return false;
        // This process may have raised its own epoch during the read, so read the expected value again. A lower epoch in the file was
        // written by this process, or comes from a cache.
        var latest = _expected.Identity.AsSpan();
        if (!stored.StartsWith(latest[..IdBytes]) || stored.SequenceCompareTo(latest) > 0) _isTakenOver = true;
        return _isTakenOver;
    }

    private static bool TryRead(string path, Span<byte> content)
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return RandomAccess.Read(file, content, 0) == content.Length;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A network share that is reconnecting is no evidence of another process.
            return false;
        }
    }

    private sealed record ExpectedIdentity(string Path, byte[] Identity);
}
