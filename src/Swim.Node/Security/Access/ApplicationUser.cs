using System.Text;
using Swim.Core.Primitives;
using Swim.Node.Calls;

namespace Swim.Node.Security.Access;

/// <summary>A user of <c>MapSwim</c>, whom the application has authenticated.</summary>
/// <param name="Name">The name to record with the user's actions. It is never empty.</param>
/// <param name="Rights">The rights that the application gives this user.</param>
internal sealed record ApplicationUser(string Name, Grants Rights)
{
    // Rights are stored with the user's work. Together with the grants of a token, they must fit in the 1,024 bytes of a principal.
    private const int RightsBytesMax = 512;

    /// <summary>Parses rights. If the text is invalid, returns null and sets <paramref name="error"/> to the reason.</summary>
    public static Grants? ParseRights(string text, out string error)
    {
        var rights = Grants.Read(text, out error)?.ForPerson();
        if (rights is null || Encoding.UTF8.GetByteCount(rights.ToString()) <= RightsBytesMax) return rights;
        error = $"they have more than {RightsBytesMax} bytes: use POOL:* to cover a whole pool.";
        return null;
    }

    /// <summary>Returns null if the user may use a route. Otherwise, returns the reason for the denial.</summary>
    public Denial? Check(MethodRule rule) =>
        Rights.Role == Role.None ? Denial.Forbidden($"The application gives {Name} no access to Swim.")
        : rule.IsAllowedBy(Rights) ? null
        : Lacks(rule.RequirementFor(Rights));

    public Denial Lacks(string permission) => Denial.Forbidden($"This needs {permission}, but the rights of {Name} are only '{Rights}'.");
}
