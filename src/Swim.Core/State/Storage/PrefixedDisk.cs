namespace Swim.Core.State;

/// <summary>
/// Presents the files whose names have a common prefix as a separate directory, in which the names don't have that prefix. It is used to
/// open a quarantined log.
/// </summary>
internal sealed class PrefixedDisk(IDisk disk, string prefix) : IDisk
{
    /// <inheritdoc/>
    public IReadOnlyList<string> List() =>
        [.. disk.List().Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Select(name => name[prefix.Length..])];

    /// <inheritdoc/>
    public IDiskFile Create(string name, long length) => disk.Create(prefix + name, length);

    /// <inheritdoc/>
    public IDiskFile Open(string name) => disk.Open(prefix + name);

    /// <inheritdoc/>
    public void Rename(string from, string to) => disk.Rename(prefix + from, prefix + to);

    /// <inheritdoc/>
    public void Delete(string name) => disk.Delete(prefix + name);

    /// <inheritdoc/>
    public void SyncDirectory() => disk.SyncDirectory();
}
