using System.Text;
using Swim.Node.Secrets;
using Xunit;

namespace Swim.Node.Tests.Language;

public sealed class SecretMaskTests
{
    [Theory]
    [InlineData("Ab3/x+Yz 9Qw=", "Ab3/x+Yz%209Qw=")]
    [InlineData("Ab3/x+Yz 9Qw=", "Ab3/x Yz 9Qw=")]
    [InlineData("Ab3/x+Yz 9Qw=", "Ab3%2Fx%2BYz+9Qw%3D")]
    [InlineData("ä/b\\c+d 12", "%C3%A4/b/c+d%2012")]
    [InlineData("ä/b\\c+d 12", "%C3%A4/b%5Cc+d%2012")]
    [InlineData("a/b c+d=12#rest", "a/b%20c+d=12")]
    public void A_secret_is_found_as_a_URL_carries_it(string secret, string echoed)
    {
        var mask = new SecretMask([secret]);
        Assert.True(mask.ContainsSecret(Encoding.UTF8.GetBytes($"?k={echoed}&")));
        Assert.Equal($"?k={new string('*', echoed.Length)}&", mask.Hide($"?k={echoed}&"));
    }

    [Theory]
    [InlineData("#secret")]
    [InlineData("a#secret")]
    [InlineData("/..")]
    public void A_short_rest_of_it_is_not(string secret) => Assert.Equal("a /x", new SecretMask([secret]).Hide("a /x"));
}
