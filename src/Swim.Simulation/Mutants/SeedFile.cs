namespace Swim.Simulation.Mutants;

/// <summary>The file with a stored seed for each planted bug. Empty lines and those that begin with # are comments.</summary>
internal sealed class SeedFile(string path)
{
    /// <summary>Where it is in the repository.</summary>
    public const string InRepository = "tests/Swim.Simulation.Tests/Mutants/seeds.txt";

    /// <summary>That of the repository in which this program was built, or else in which it runs.</summary>
    public static SeedFile Find() => new(
        Above(AppContext.BaseDirectory) ?? Above(Environment.CurrentDirectory)
        ?? throw new FileNotFoundException($"{InRepository} was not found: run this in the repository."));

    /// <summary>Its entries, in order.</summary>
    /// <exception cref="InvalidDataException">A line cannot be read.</exception>
    public List<MutantSeed> Read() =>
    [
        .. from line in File.ReadLines(path)
           where line.Trim().Length > 0 && !line.StartsWith('#')
           select MutantSeed.TryRead(line) ?? throw new InvalidDataException($"{path}: '{line}' cannot be read."),
    ];

    /// <summary>Rewrites the line of one entry.</summary>
    public void Replace(MutantSeed old, MutantSeed found) =>
        File.WriteAllLines(path, File.ReadAllLines(path).Select(line => MutantSeed.TryRead(line) == old ? found.ToString() : line));

    private static string? Above(string? folder)
    {
        while (folder is not null && !File.Exists(Path.Combine(folder, InRepository))) folder = Path.GetDirectoryName(folder);
        return folder is null ? null : Path.Combine(folder, InRepository);
    }
}
