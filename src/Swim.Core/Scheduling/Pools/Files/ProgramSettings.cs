namespace Swim.Core.Pools.Files;

/// <summary>A program that a node starts.</summary>
/// <param name="Argv">Its name or path, and its arguments.</param>
/// <param name="Variables">Added to its environment.</param>
/// <param name="Folder">Where it runs, relative to the file that names it.</param>
public sealed record ProgramSettings(IReadOnlyList<string> Argv, IReadOnlyDictionary<string, string> Variables, string Folder);
