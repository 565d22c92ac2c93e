using System.Security.Cryptography;
using System.Text;
using Swim.Core.State;
using Swim.Node.Disk;

namespace Swim.Cli.Dev;

/// <summary>
/// The data directory of a <see cref="DevCommand"/> cluster. It contains a subdirectory for each node, and a file with a unique cluster
/// name, so that two development clusters that reuse each other's ports never merge. Only one process at a time can open it.
/// </summary>
internal sealed class DevDirectory : IDisposable
{
    private const string NameFile = "cluster";
    private const string NamePrefix = "dev-";
    private const int NameBytesMax = 64;

    private readonly LinuxDisk _disk;

    private DevDirectory(string path, bool isTemporary)
    {
        (Path, IsTemporary) = (path, isTemporary);
        _disk = LinuxDisk.OpenDirectory(path);
    }

    public string Path { get; }

    public bool IsTemporary { get; }

    /// <summary>The cluster's name.</summary>
    public string Cluster { get; private set; } = "";

    /// <summary>The number of nodes that have data in this directory from an earlier run.</summary>
    public int ExistingNodeCount => Enumerable.Range(1, DevOptions.NodesMax).LastOrDefault(number => Directory.Exists(NodePath(number)));

    /// <summary>Opens or creates the directory at <paramref name="path"/>. If the path is null, creates a temporary directory.</summary>
    /// <exception cref="BadInputException">The path contains files that don't belong to <c>swim dev</c>.</exception>
    /// <exception cref="DirectoryInUseException">Another process has the directory open.</exception>
    public static DevDirectory Open(string? path)
    {
        if (path is not null) EnsureUsable(path);
        var directory = new DevDirectory(path is null
            ? Directory.CreateTempSubdirectory("swim-dev-").FullName
            : System.IO.Path.GetFullPath(path), path is null);
        try
        {
            directory.Cluster = directory.ReadOrCreateName();
            return directory;
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>Returns the data directory of the node with the given zero-based index.</summary>
    public string DataDirectoryOf(int node) => NodePath(node + 1);

    /// <summary>Releases the lock, and deletes the directory if it is temporary.</summary>
    public void Dispose()
    {
        _disk.Dispose();
        if (IsTemporary && Directory.Exists(Path)) Directory.Delete(Path, recursive: true);
    }

    private static void EnsureUsable(string path)
    {
        if (path.Length == 0) throw new BadInputException("--data is empty: name a directory.");
        if (File.Exists(path)) throw new BadInputException($"--data {path} is a file: name a directory.");
        if (!Directory.Exists(path) || File.Exists(System.IO.Path.Combine(path, NameFile))) return;
        // The files that an interrupted first start leaves behind are acceptable.
        var unexpectedEntry = Directory.EnumerateFileSystemEntries(path).Select(System.IO.Path.GetFileName)
            .FirstOrDefault(static name => name is not ("lock" or NameFile + ".tmp"));
        if (unexpectedEntry is not null)
            throw new BadInputException($"--data {path} is not empty and not a directory of 'swim dev' (it contains '{unexpectedEntry}'): name an empty or new one.");
    }

    private string NodePath(int number) => System.IO.Path.Combine(Path, $"n{number}");

    private string ReadOrCreateName()
    {
        if (AtomicFile.TryRead(_disk, NameFile) is { } bytes)
        {
            var saved = Encoding.ASCII.GetString(bytes);
            var isName = bytes.Length <= NameBytesMax && saved.StartsWith(NamePrefix, StringComparison.Ordinal)
                && !saved.Any(char.IsControl);
            return isName
                ? saved
                : throw new BadInputException(
                    $"{System.IO.Path.Combine(Path, NameFile)} is damaged: restore it, or name another directory.");
        }

        var name = NamePrefix + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
        AtomicFile.Write(_disk, NameFile, Encoding.ASCII.GetBytes(name));
        return name;
    }
}
