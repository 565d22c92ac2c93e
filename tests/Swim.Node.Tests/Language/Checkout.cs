namespace Swim.Node.Tests.Language;

/// <summary>The files of this repository.</summary>
internal static class Checkout
{
    private static readonly string Root = RootAbove(AppContext.BaseDirectory);

    public static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    public static IEnumerable<string> ReadAll(string folder, string pattern) =>
        Directory.EnumerateFiles(Path.Combine(Root, folder), pattern, SearchOption.AllDirectories).Select(File.ReadAllText);

    private static string RootAbove(string folder) =>
        File.Exists(Path.Combine(folder, "Swim.Orchestrator.sln")) ? folder : RootAbove(Path.GetDirectoryName(folder)!);
}
