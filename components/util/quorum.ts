/** How many of etcd's voters have to agree: https://etcd.io/docs/v3.6/faq/ */
export const quorumOf = (voters: number) => Math.floor(voters / 2) + 1;
