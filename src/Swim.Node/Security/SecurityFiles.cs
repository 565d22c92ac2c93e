using Swim.Node.Security.Access;

namespace Swim.Node.Security;

/// <summary>The files that TLS adds to a data directory.</summary>
internal sealed record SecurityFiles(string Directory)
{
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
        new[] { Keys, Joined, Contact, Roots, WorkerToken }.Concat(AuditFile.PathsOf(Audit)).Select(static path => Path.GetFileName(path));

    private string At(string name) => Path.GetFullPath(Path.Combine(Directory, name));
}
