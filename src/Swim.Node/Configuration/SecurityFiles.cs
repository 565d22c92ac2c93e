namespace Swim.Node.Configuration;

/// <summary>The paths of the files that TLS and authentication add to a data directory.</summary>
internal sealed record SecurityFiles(string Directory)
{
    private const int AuditFilesMax = 16;

    /// <summary>The cluster's keys, unless <c>--keys-file</c> names another file.</summary>
    public string Keys => At("keys");

    /// <summary>The cluster name and addresses that the node learned through <c>--join</c>, saved for later starts.</summary>
    public string Joined => At("joined.json");

    /// <summary>The cluster's name and current addresses, which are put into tokens that are created on this machine.</summary>
    public string Contact => At("contact.json");

    public string Roots => At("ca.pem");

    /// <summary>The token for the worker processes of <c>--pools</c>.</summary>
    public string WorkerToken => At("worker-token");

    public string Audit => At("audit.jsonl");

    /// <summary>The names of all these files, including rotated audit files.</summary>
    public IEnumerable<string> Names =>
        new[] { Keys, Joined, Contact, Roots, WorkerToken }.Concat(AuditPathsOf(Audit)).Select(static path => Path.GetFileName(path));

    /// <summary>Returns the paths of the audit trail at <paramref name="path"/> and of its rotated files, newest first.</summary>
    public static string[] AuditPathsOf(string path) => [path, .. Enumerable.Range(1, AuditFilesMax - 1).Select(age => $"{path}.{age}")];

    private string At(string name) => Path.GetFullPath(Path.Combine(Directory, name));
}
