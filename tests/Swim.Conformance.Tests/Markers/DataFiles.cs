using System.Text;
using Swim.Core.State;
using Swim.Node.Disk;

namespace Swim.Conformance.Tests.Markers;

/// <summary>Searches a node's data directory.</summary>
internal static class DataFiles
{
    public const string Decompressed = " (decompressed)";

    /// <summary>Returns the files of a stopped node that contain the text, either as they are or decompressed.</summary>
    public static List<string> Containing(string directory, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var found = Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
            .Where(path => File.ReadAllBytes(path).AsSpan().IndexOf(bytes) >= 0).ToList();
        var history = new HistoryDisk(ReadOnlyDirectory.Open(directory), 0);
        found.AddRange(history.ReadTables().ToList()
            .Where(file => Enumerable.Range(0, file.Table?.BlockEnds.Count ?? 0)
                .Any(block => history.ReadBlock(file, block).AsSpan().IndexOf(bytes) >= 0))
            .Select(static file => file.Name + Decompressed));
        return found;
    }

    /// <summary>Searches a copy of a running node's files. It may lack a file that the node has locked or has just deleted.</summary>
    public static List<string> InCopyContaining(string directory, string text)
    {
        var copy = Directory.CreateTempSubdirectory("swim-marker-");
        try
        {
            foreach (var path in Directory.GetFiles(directory)) TryCopy(path, Path.Combine(copy.FullName, Path.GetFileName(path)));
            return Containing(copy.FullName, text);
        }
        finally
        {
            copy.Delete(recursive: true);
        }
    }

    private static void TryCopy(string from, string to)
    {
        try
        {
            File.Copy(from, to);
        }
        catch (IOException)
        {
            File.Delete(to);
        }
    }
}
