using System.ComponentModel;

namespace Swim.Core.Primitives;

/// <summary>Specifies which API methods a caller may use. Each role includes the permissions of the roles before it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Role
{
    /// <summary>The caller may use no methods.</summary>
    None,

    /// <summary>The caller may view workflows and the cluster.</summary>
    Read,

    /// <summary>The caller may also start and control workflows.</summary>
    Submit,

    /// <summary>The caller may also take nodes out of the cluster.</summary>
    Operate,

    /// <summary>The caller may also change keys, revoke tokens, use every tool and serve every pool.</summary>
    Admin,
}

/// <summary>
/// The permissions of an access token: a role, the namespaces in which it applies, the tools that it may use, and the worker pools that it
/// may serve. The text form is <c>[ROLE[@NAMESPACE,...]] [TOOL...] [serve=POOL...]</c>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Grants
{
    /// <summary>The grant for HTTP requests to the private addresses that a node allows.</summary>
    public const string PrivateHttp = "http:private";

    private const string ServePrefix = "serve=";
    private static readonly string[] RoleNames = ["none", "read", "submit", "operate", "admin"];

    // The words after the role, each of which is a tool or `serve=POOL`.
    private readonly string[] _toolsAndPools;

    private Grants(Role role, string[] namespaces, string[] toolsAndPools) =>
        (Role, Namespaces, _toolsAndPools) = (role, namespaces, toolsAndPools);

    /// <summary>The grants that allow everything.</summary>
    public static Grants All { get; } = new(Role.Admin, [], []);

    /// <summary>The grants that allow nothing.</summary>
    public static Grants None { get; } = new(Role.None, [], []);

    /// <summary>The role, which determines the allowed API methods.</summary>
    public Role Role { get; }

    /// <summary>The namespaces in which the role applies. An empty list means all namespaces.</summary>
    public IReadOnlyList<string> Namespaces { get; }

    /// <summary>Parses signed or stored grants. If this version can't parse them, they allow nothing.</summary>
    public static Grants Of(string text) => Read(text, out _) ?? None;

    /// <summary>Parses grants. If the text is invalid, returns null and sets <paramref name="fault"/> to the reason.</summary>
    public static Grants? Read(string text, out string fault)
    {
        var words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words is [var firstWord, ..] && firstWord.StartsWith(ServePrefix, StringComparison.Ordinal)) words = [RoleNames[0], .. words];
        var roleAndNamespaces = words.FirstOrDefault("").Split('@', 2);
        var role = (Role)Array.IndexOf(RoleNames, roleAndNamespaces[0].ToLowerInvariant());
        var grants = new Grants(role, roleAndNamespaces is [_, var list] ? list.Split(',') : [], [.. words.Skip(1)]);
        fault = role < 0
            ? $"'{roleAndNamespaces[0]}' is not a role: begin with read, submit, operate, admin or serve=POOL."
            : grants.Validate();
        return fault.Length == 0 ? grants : null;
    }

    /// <summary>Returns a role's name in the text form.</summary>
    public static string NameOf(Role role) => RoleNames[(int)role];

    /// <summary>Returns true if the role applies in the namespace.</summary>
    public bool Covers(string @namespace) => Namespaces.Count == 0 || Namespaces.Contains(@namespace);

    /// <summary>Returns true if the tool is granted by its name, or as <c>POOL:*</c>.</summary>
    public bool MayUse(string tool) => Role == Role.Admin || _toolsAndPools.Any(name =>
        name == tool || (name.EndsWith(":*", StringComparison.Ordinal) && tool.StartsWith(name[..^1], StringComparison.Ordinal)));

    /// <summary>Returns true if a worker may run the tasks of the pool.</summary>
    public bool MayServe(string pool) =>
        Role == Role.Admin || _toolsAndPools.Contains(ServePrefix + pool) || _toolsAndPools.Contains(ServePrefix + "*");

    /// <summary>True if a worker may run the tasks of at least one pool.</summary>
    public bool MayServeAny => Role == Role.Admin || _toolsAndPools.Any(IsPool);

    /// <summary>Returns the text form, which <see cref="Read"/> accepts.</summary>
    public override string ToString() =>
        string.Join(' ', _toolsAndPools.Prepend(Namespaces.Count == 0 ? NameOf(Role) : $"{NameOf(Role)}@{string.Join(',', Namespaces)}"));

    private string Validate()
    {
        if (Namespaces.Contains("")) return "a namespace is missing after '@' or ',': write them without spaces, as in submit@a,b.";
        if (Namespaces.Contains("*")) return "'*' is not a namespace: leave out '@' for all of them.";
        if (Namespaces.Count > 0 && Role > Role.Operate) return $"{NameOf(Role)} acts on the whole cluster: leave out the namespaces.";
        return Array.Find(_toolsAndPools,
            static name => name.Contains(',', StringComparison.Ordinal) || !(IsPool(name) || IsTool(name))) is { } invalid
            ? $"'{invalid}' is not a grant: after the role write shell:exec, http:private, POOL:TASK, POOL:* or serve=POOL, with spaces."
            : "";
    }

    private static bool IsPool(string name) => name.Length > ServePrefix.Length && name.StartsWith(ServePrefix, StringComparison.Ordinal);

    private static bool IsTool(string name) => name.Split(':', 2) is [not ("" or "*"), not ""];
}
