namespace Swim.Core.State;

/// <summary>
/// A flat directory of files, which is the core's only access to durable storage. A node implements it with a real directory, and the
/// simulator with a virtual one. The methods are synchronous, and allow one caller at a time.
/// </summary>
/// <remarks>
/// Callers and implementations follow these rules:
/// <list type="bullet">
/// <item>Nothing is durable until the matching sync has returned: <see cref="IDiskFile.SyncData"/> for content and length, and
/// <see cref="SyncDirectory"/> for names.</item>
/// <item>Every method throws <see cref="DiskException"/> if the disk fails.</item>
/// <item>Names contain no path separator.</item>
/// <item>A file must be closed before it is renamed, replaced or deleted, because Windows requires that.</item>
/// </list>
/// </remarks>
internal interface IDisk
{
    /// <summary>Returns the names of all files, in ordinal order.</summary>
    IReadOnlyList<string> List();

    /// <summary>
    /// Creates the file <paramref name="name"/>, which must not exist, with <paramref name="length"/> zero bytes whose space is allocated
    /// immediately. After a <see cref="DiskFullException"/>, the file doesn't exist.
    /// </summary>
    IDiskFile Create(string name, long length);

    /// <summary>Opens the existing file <paramref name="name"/> for reading and writing.</summary>
    IDiskFile Open(string name);

    /// <summary>Renames a file atomically, replacing any file named <paramref name="to"/>.</summary>
    void Rename(string from, string to);

    /// <summary>Deletes a file. It is an error if the file doesn't exist.</summary>
    void Delete(string name);

    /// <summary>Makes all earlier creations, renames and deletions durable. A <see cref="DiskSyncException"/> is fatal.</summary>
    void SyncDirectory();
}

/// <summary>One open file of an <see cref="IDisk"/>.</summary>
internal interface IDiskFile : IDisposable
{
    /// <summary>The file's name at the time when it was opened.</summary>
    string Name { get; }

    /// <summary>The file's length in bytes.</summary>
    long Length { get; }

    /// <summary>
    /// Fills <paramref name="destination"/> from <paramref name="offset"/>, and returns the number of bytes read. That number is smaller
    /// than the buffer only at the end of the file.
    /// </summary>
    int Read(long offset, Span<byte> destination);

    /// <summary>
    /// Writes all bytes at <paramref name="offset"/>, and extends the file if necessary. After a failure, any part of them may have been
    /// written.
    /// </summary>
    void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Truncates the file to <paramref name="length"/>, or extends it with zeros.</summary>
    void Truncate(long length);

    /// <summary>
    /// Makes all writes and the length durable. A <see cref="DiskSyncException"/> is fatal to the process, because the file's content is
    /// then unknown and a second sync may falsely succeed (Rebello et al. 2020, "Can Applications Recover from fsync Failures?").
    /// </summary>
    void SyncData();
}
