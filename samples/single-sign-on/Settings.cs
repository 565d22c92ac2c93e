namespace SingleSignOn;

/// <summary>A group at the identity provider, and the rights of its members.</summary>
internal sealed record Group(string Name = "", string Rights = "");

internal static class Settings
{
    public static List<Group> GroupsOf(IConfiguration settings) => settings.GetSection("Groups").Get<List<Group>>() ?? [];

    public static List<string> FindMissing(IConfiguration settings)
    {
        var groups = settings.GetSection("Groups").GetChildren().Select(group => group.Path).DefaultIfEmpty("Groups:0");
        string[] required =
        [
            "Oidc:Authority", "Oidc:ClientId", "Oidc:ClientSecret",
            .. groups.SelectMany(group => new[] { $"{group}:Name", $"{group}:Rights" }),
        ];
        var missing = required.Where(name => string.IsNullOrWhiteSpace(settings[name])).ToList();
        string[] tokenVariables = ["SWIM_TOKEN", "SWIM_TOKEN_FILE"];
        if (tokenVariables.Select(Environment.GetEnvironmentVariable).All(string.IsNullOrWhiteSpace)) missing.Add("SWIM_TOKEN");
        return missing;
    }
}
