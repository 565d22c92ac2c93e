using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Swim.EntityFrameworkCore;

/// <summary>
/// Derives a string that identifies the outbox table of one database, without opening a connection and without including credentials. It
/// matches a commit to the relay that reads the same table.
/// </summary>
internal static class DatabaseName
{
    // A provider may rewrite a connection string with different synonyms after its first use, so only the values are compared.
    private static readonly string[][] KeywordSynonyms =
    [
        ["host", "server", "data source", "datasource", "filename", "address", "addr", "network address"],
        ["port"],
        ["database", "initial catalog", "db", "attachdbfilename"],
        ["search path", "searchpath"],
    ];

    public static string Of(DbContext db)
    {
        var connection = new DbConnectionStringBuilder();
        try
        {
            connection.ConnectionString = db.Database.IsRelational() ? db.Database.GetConnectionString() : null;
        }
        catch (ArgumentException)
        {
            // A provider may use its own syntax. All its databases then get the same name.
        }

        var location = KeywordSynonyms.Select(names => Array.Find(names, connection.ContainsKey)).OfType<string>()
            .Select(name => connection[name]);
        return string.Join('/', location.Append(db.Model.FindEntityType(typeof(SwimOutboxRow))?.GetSchemaQualifiedTableName()));
    }
}
