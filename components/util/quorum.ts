/** The number of voting members that etcd needs for a quorum: https://etcd.io/docs/v3.6/faq/ */
export const quorumOf = (voters: number) => Math.floor(voters / 2) + 1;
