using System.Text.Json.Nodes;
using Swim.Client;
using Swim.Core.Workflows;

namespace Swim.Cli.Contexts;

/// <summary>
/// The contents of the context file: named lists of node addresses, and the name of the current context. Changes are also applied to the
/// underlying JSON, so that unknown fields survive. A name has up to 64 letters, digits, dots, dashes and underscores.
/// </summary>
public sealed class ContextSet
{
    private const int NameLengthMax = 64;
    private const int ServersMax = 100;
    private const int ContextsMax = 1_000;

    private readonly SortedDictionary<string, IReadOnlyList<ServerAddress>> _contexts = new(StringComparer.Ordinal);

    /// <summary>Reads <c>{"current": NAME, "contexts": {NAME: {"servers": [ADDRESS, ...]}}}</c>.</summary>
    /// <exception cref="ArgumentException">The JSON has a different structure. The message describes the problem.</exception>
    public ContextSet(JsonObject root)
    {
        Root = root;
        Current = root["current"] is null ? null : ReadString(root["current"], "current");
        if (root["contexts"] is not { } contexts) return;
        if (contexts is not JsonObject named) throw new ArgumentException("contexts is not an object");
        foreach (var (name, context) in named.Take(ContextsMax)) _contexts[name] = ParseServers(name, context);
    }

    /// <summary>The file's JSON, including fields that this version doesn't know.</summary>
    public JsonObject Root { get; }

    /// <summary>The name of the current context, or null if none is selected.</summary>
    public string? Current { get; private set; }

    /// <summary>The addresses of all contexts, by name.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<ServerAddress>> Contexts => _contexts;

    /// <summary>The addresses of a context.</summary>
    /// <exception cref="BadInputException">No context has this name.</exception>
    public IReadOnlyList<ServerAddress> this[string name] => _contexts.TryGetValue(name, out var servers)
        ? servers
        : throw new BadInputException(
            $"There is no context '{name}'. 'swim context list' shows them.{NearestName.Suggest(name, _contexts.Keys)}");

    /// <summary>Adds a context, or replaces the addresses of an existing context. Returns true if the context is new.</summary>
    /// <exception cref="BadInputException">The name is invalid, or there are too many addresses or contexts.</exception>
    public bool Set(string name, IReadOnlyList<ServerAddress> servers)
    {
        if (!IsValidName(name)) throw new BadInputException(
            $"'{name}' cannot be the name of a context: use up to {NameLengthMax} letters, digits, dots, dashes and underscores, and no dash at the start.");
        if (servers.Count is 0 or > ServersMax)
            throw new BadInputException($"A context can have 1 to {ServersMax} addresses, not {servers.Count}.");
        var isNew = !_contexts.ContainsKey(name);
        if (isNew && _contexts.Count == ContextsMax)
            throw new BadInputException($"There are already {ContextsMax} contexts. Remove one first.");
        _contexts[name] = servers;
        if (Root["contexts"] is not JsonObject all) Root["contexts"] = all = [];
        if (all[name] is not JsonObject context) all[name] = context = [];
        context["servers"] = new JsonArray([.. servers.Select(static server => JsonValue.Create(server.ToString()))]);
        return isNew;
    }

    /// <summary>Makes a context the current context.</summary>
    /// <exception cref="BadInputException">No context has this name.</exception>
    public void Use(string name)
    {
        _ = this[name];
        Root["current"] = Current = name;
    }

    /// <summary>Returns the token that <c>swim login</c> saved for the context, or null.</summary>
    internal string? TokenOf(string name) => _contexts.ContainsKey(name) ? Root["contexts"]![name]!["token"]?.ToString() : null;

    /// <summary>Saves a token for a context, which must exist.</summary>
    internal void SetToken(string name, string token) => Root["contexts"]![name]!["token"] = token;

    /// <summary>Removes a context. If it was the current context, no context is selected afterward.</summary>
    /// <exception cref="BadInputException">No context has this name.</exception>
    public void Remove(string name)
    {
        _ = this[name];
        _contexts.Remove(name);
        ((JsonObject)Root["contexts"]!).Remove(name);
        if (Current != name) return;
        Current = null;
        Root.Remove("current");
    }

    internal static bool IsValidName(string name) =>
        name.Length is > 0 and <= NameLengthMax && name[0] != '-'
            && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');

    private static IReadOnlyList<ServerAddress> ParseServers(string name, JsonNode? context)
    {
        var texts = (context as JsonObject)?["servers"] is JsonArray { Count: > 0 and <= ServersMax } array
            ? array.Select(server => ReadString(server, name))
            : throw new ArgumentException($"context {name} has no servers");
        return [.. texts.Select(text => ServerAddress.TryParse(text, out var address)
            ? address
            : throw new ArgumentException($"context {name}: '{text}' is not an address"))];
    }

    private static string ReadString(JsonNode? node, string fieldName) =>
        node is JsonValue value && value.TryGetValue<string>(out var text)
            ? text
            : throw new ArgumentException($"{fieldName} is not a string");
}
