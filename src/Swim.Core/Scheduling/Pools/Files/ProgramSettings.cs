namespace Swim.Core.Scheduling;

/// <summary>The settings of a program that a node starts, such as a worker or an MCP server.</summary>
/// <param name="Argv">The program's name or path, followed by its arguments.</param>
/// <param name="Variables">The variables that are added to the program's environment.</param>
/// <param name="Folder">The working directory, relative to the configuration file.</param>
internal sealed record ProgramSettings(IReadOnlyList<string> Argv, IReadOnlyDictionary<string, string> Variables, string Folder);
