namespace Swim.Cluster.Tests;

/// <summary>Finds the programs that some tests need, and without which they are skipped.</summary>
internal static class SearchPath
{
    /// <summary>Returns the path of the program, or null if no folder of the PATH has it.</summary>
    public static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
}
