namespace Swim.Core.Primitives;

/// <summary>What a user may ask of the API. Each role has those before it.</summary>
public enum Role
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Look at workflows and at the cluster.</summary>
    Read,

    /// <summary>Start and steer workflows.</summary>
    Submit,

    /// <summary>Take nodes out.</summary>
    Operate,

    /// <summary>Change keys and revoke tokens; use every tool and serve every pool.</summary>
    Admin,
}

/// <summary>What a token allows: <c>[ROLE[@NAMESPACE,...]] [TOOL...] [serve=POOL...]</c>.</summary>
public sealed class Grants
{
    /// <summary>The grant for HTTP requests to the inner addresses that a node allows.</summary>
    public const string PrivateHttp = "http:private";

    private const string Serve = "serve=";
    private static readonly string[] Roles = ["none", "read", "submit", "operate", "admin"];
    private readonly string[] _names;

    private Grants(Role role, string[] namespaces, string[] names) => (Role, Namespaces, _names) = (role, namespaces, names);

    /// <summary>Everything.</summary>
    public static Grants All { get; } = new(Role.Admin, [], []);

    /// <summary>Nothing.</summary>
    public static Grants None { get; } = new(Role.None, [], []);

    /// <summary>Which methods.</summary>
    public Role Role { get; }

    /// <summary>Where; empty for everywhere.</summary>
    public IReadOnlyList<string> Namespaces { get; }

    /// <summary>What a signed or stored text allows: nothing, if this version cannot read it.</summary>
    public static Grants Of(string text) => Read(text, out _) ?? None;

    /// <summary>Null if the text is wrong; <paramref name="fault"/> then says why.</summary>
    public static Grants? Read(string text, out string fault)
    {
        var words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words is [var only, ..] && only.StartsWith(Serve, StringComparison.Ordinal)) words = [Roles[0], .. words];
        var head = words.FirstOrDefault("").Split('@', 2);
        var role = (Role)Array.IndexOf(Roles, head[0].ToLowerInvariant());
        var grants = new Grants(role, head is [_, var list] ? list.Split(',') : [], [.. words.Skip(1)]);
        fault = role < 0 ? $"'{head[0]}' is not a role: begin with read, submit, operate, admin or serve=POOL." : grants.Fault();
        return fault.Length == 0 ? grants : null;
    }

    /// <summary>A role as it is written.</summary>
    public static string NameOf(Role role) => Roles[(int)role];

    /// <summary>True if the role holds in that namespace.</summary>
    public bool Covers(string @namespace) => Namespaces.Count == 0 || Namespaces.Contains(@namespace);

    /// <summary>True if the tool is granted by its name, or as <c>POOL:*</c>.</summary>
    public bool MayUse(string tool) => Role == Role.Admin || _names.Any(name =>
        name == tool || (name.EndsWith(":*", StringComparison.Ordinal) && tool.StartsWith(name[..^1], StringComparison.Ordinal)));

    /// <summary>True if a worker may run the tasks of that pool.</summary>
    public bool MayServe(string pool) => Role == Role.Admin || _names.Contains(Serve + pool) || _names.Contains(Serve + "*");

    /// <summary>True if a worker may run the tasks of some pool.</summary>
    public bool MayServeAny => Role == Role.Admin || _names.Any(IsPool);

    /// <summary>The text that <see cref="Read"/> takes.</summary>
    public override string ToString() =>
        string.Join(' ', _names.Prepend(Namespaces.Count == 0 ? NameOf(Role) : $"{NameOf(Role)}@{string.Join(',', Namespaces)}"));

    private string Fault()
    {
        if (Namespaces.Contains("")) return "a namespace is missing after '@' or ',': write them without spaces, as in submit@a,b.";
        if (Namespaces.Contains("*")) return "'*' is not a namespace: leave out '@' for all of them.";
        if (Namespaces.Count > 0 && Role > Role.Submit) return $"{NameOf(Role)} acts on the whole cluster: leave out the namespaces.";
        return Array.Find(_names, static name => name.Contains(',', StringComparison.Ordinal) || !(IsPool(name) || IsTool(name))) is { } bad
            ? $"'{bad}' is not a grant: after the role write shell:exec, http:private, POOL:TASK, POOL:* or serve=POOL, with spaces."
            : "";
    }

    private static bool IsPool(string name) => name.Length > Serve.Length && name.StartsWith(Serve, StringComparison.Ordinal);

    private static bool IsTool(string name) => name.Split(':', 2) is [not ("" or "*"), not ""];
}
