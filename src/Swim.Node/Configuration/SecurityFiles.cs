namespace Swim.Node.Configuration;

/// <summary>The paths of the files that TLS and authentication add to a data directory.</summary>
internal sealed record SecurityFiles(string Directory)
{
    private const int AuditFilesMax = 16;

    /// <summary>The cluster's keys, unless <c>--keys-file</c> names another file.</summary>
    public string Keys => PathOf("keys");

    /// <summary>A <see cref="PrivateKey"/> that the node's current settings don't use.</summary>
    public string UnusedKey => PathOf("keys.unused");

    /// <summary>The cluster name and addresses that the node learned through <c>--join</c>, saved for later starts.</summary>
    public string Joined => PathOf("joined.json");

    /// <summary>The cluster's name and current addresses, which are put into tokens that are created on this machine.</summary>
    public string Contact => PathOf("contact.json");

    /// <summary>The cluster's root certificates. The file exists only if the node last ran with TLS.</summary>
    public string RootCertificates => PathOf("ca.pem");

    /// <summary>The token for the worker processes of <c>--pools</c>.</summary>
    public string WorkerToken => PathOf("worker-token");

    public string Audit => PathOf("audit.jsonl");

    /// <summary>The names of all these files, including rotated audit files.</summary>
    public IEnumerable<string> Names =>
        new[] { Keys, UnusedKey, Joined, Contact, RootCertificates, WorkerToken }.Concat(AuditPathsOf(Audit))
            .Select(static path => Path.GetFileName(path));

    /// <summary>Returns the paths of the audit trail at <paramref name="path"/> and of its rotated files, newest first.</summary>
    public static string[] AuditPathsOf(string path) => [path, .. Enumerable.Range(1, AuditFilesMax - 1).Select(age => $"{path}.{age}")];

    private string PathOf(string name) => Path.GetFullPath(Path.Combine(Directory, name));
}
