namespace Swim.Node.Configuration;

/// <summary>The files that TLS adds to a data directory.</summary>
internal sealed record SecurityFiles(string Directory)
{
    private const int AuditFilesMax = 16;

    /// <summary>The cluster's secret, unless --keys-file names another place.</summary>
    public string Keys => At("keys");

    /// <summary>What --join has learned, for later starts.</summary>
    public string Joined => At("joined.json");

    /// <summary>The cluster's name and addresses of today, for the tokens that are made here.</summary>
    public string Contact => At("contact.json");

    public string Roots => At("ca.pem");

    /// <summary>For the processes of --pools.</summary>
    public string WorkerToken => At("worker-token");

    public string Audit => At("audit.jsonl");

    /// <summary>Of all of them.</summary>
    public IEnumerable<string> Names =>
        new[] { Keys, Joined, Contact, Roots, WorkerToken }.Concat(AuditPathsOf(Audit)).Select(static path => Path.GetFileName(path));

    /// <summary>The files that an audit trail at <paramref name="path"/> keeps, the newest first.</summary>
    public static string[] AuditPathsOf(string path) => [path, .. Enumerable.Range(1, AuditFilesMax - 1).Select(age => $"{path}.{age}")];

    private string At(string name) => Path.GetFullPath(Path.Combine(Directory, name));
}
